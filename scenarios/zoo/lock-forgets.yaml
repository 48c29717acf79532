extends: locks/every-second
protocol: zoo/lock-forgets
seeds: [13]
expect: { verdict: failed, by: mutual-exclusion, within: 1000 }
