extends: replication/leaderless-tombstones
protocol: zoo/leaderless-forgets-early
seeds: [1]
expect: { verdict: failed }
