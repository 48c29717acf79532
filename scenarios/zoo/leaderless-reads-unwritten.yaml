extends: replication/leaderless-register
protocol: zoo/leaderless-reads-unwritten
seeds: [1]
expect: { verdict: failed, by: linearizable }
