extends: locks/outlived
protocol: zoo/lock-in-two-steps
seeds: [2]
expect: { verdict: failed, by: lock-freed }
