extends: locks/sections
protocol: zoo/lock-forgets-depth
seeds: [1]
expect: { verdict: failed, by: progress }
