extends: replication/leaderless-register
protocol: zoo/leaderless-sloppy-quorum
seeds: [5]
expect: { verdict: failed, by: linearizable }
