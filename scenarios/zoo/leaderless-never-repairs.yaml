extends: replication/leaderless-convergence
protocol: zoo/leaderless-never-repairs
seeds: [2+events]
expect: failed
