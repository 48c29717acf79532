extends: transactions/crashes
protocol: zoo/two-phase-commit-denies-commit
seeds: [1]
expect: { verdict: failed, by: atomic-commitment }
