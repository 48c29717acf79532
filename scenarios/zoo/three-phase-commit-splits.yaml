extends: transactions/partitions
protocol: zoo/three-phase-commit-splits
seeds: [2+events]
expect: { verdict: failed, by: atomic-commitment }
