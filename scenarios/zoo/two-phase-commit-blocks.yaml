extends: transactions/crashes
protocol: zoo/two-phase-commit-blocks
seeds: [1]
expect: { verdict: failed, by: in-doubt }
