extends: locks/line
protocol: zoo/lock-serves-last-first
seeds: [3]
expect: { verdict: failed, by: no-overtaking }
