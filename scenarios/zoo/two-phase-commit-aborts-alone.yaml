extends: transactions/partitions
protocol: zoo/two-phase-commit-aborts-alone
seeds: [2+events]
expect: { verdict: failed, by: atomic-commitment }
