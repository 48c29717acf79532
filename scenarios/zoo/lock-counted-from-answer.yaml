extends: locks/outlived
protocol: zoo/lock-counted-from-answer
seeds: [1]
expect: { verdict: failed, by: mutual-exclusion }
