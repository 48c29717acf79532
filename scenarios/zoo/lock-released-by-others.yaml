extends: locks/outlived
protocol: zoo/lock-released-by-others
seeds: [2]
expect: { verdict: failed, by: mutual-exclusion }
