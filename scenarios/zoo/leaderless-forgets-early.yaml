extends: replication/leaderless-tombstones
protocol: zoo/leaderless-forgets-early
seeds: [10+priorities]
expect: { verdict: failed }
