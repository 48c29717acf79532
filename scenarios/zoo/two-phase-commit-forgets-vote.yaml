extends: transactions/crashes
protocol: zoo/two-phase-commit-forgets-vote
seeds: [2+events]
expect: { verdict: failed, by: atomic-commitment }
