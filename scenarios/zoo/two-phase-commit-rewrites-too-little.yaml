extends: transactions/crashes
protocol: zoo/two-phase-commit-rewrites-too-little
seeds: [15]
expect: { verdict: failed, by: atomic-commitment, within: 200 }
