extends: replication/leaderless-convergence
protocol: zoo/leaderless-never-repairs
seeds: [1]
expect: failed
