extends: transactions/partitions
protocol: zoo/three-phase-commit-splits
seeds: [1]
expect: { verdict: failed, by: atomic-commitment }
