extends: transactions/crashes
protocol: zoo/two-phase-commit-forgets-vote
seeds: [28]
expect: { verdict: failed, by: atomic-commitment }
