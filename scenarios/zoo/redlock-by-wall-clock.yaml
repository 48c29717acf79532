extends: locks/majority
protocol: zoo/redlock-by-wall-clock
seeds: [3]
expect: { verdict: failed, by: mutual-exclusion }
