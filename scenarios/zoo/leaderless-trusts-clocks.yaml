extends: replication/leaderless-register
protocol: zoo/leaderless-trusts-clocks
seeds: [1]
expect: { verdict: failed, by: linearizable }
