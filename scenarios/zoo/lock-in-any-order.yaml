extends: locks/sections
protocol: zoo/lock-in-any-order
seeds: [3]
expect: { verdict: failed, by: progress }
