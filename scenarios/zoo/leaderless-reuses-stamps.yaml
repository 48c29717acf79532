extends: replication/leaderless-register
protocol: zoo/leaderless-reuses-stamps
seeds: [1]
expect: { verdict: failed, by: linearizable }
