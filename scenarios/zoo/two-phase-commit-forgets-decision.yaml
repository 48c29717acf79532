extends: transactions/crashes
protocol: zoo/two-phase-commit-forgets-decision
seeds: [1]
expect: { verdict: failed, by: atomic-commitment }
