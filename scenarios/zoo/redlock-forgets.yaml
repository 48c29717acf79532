extends: locks/majority
protocol: zoo/redlock-forgets
seeds: [2+events]
expect: { verdict: failed, by: mutual-exclusion, within: 200 }
