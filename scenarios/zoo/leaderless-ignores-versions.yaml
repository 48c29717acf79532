extends: replication/leaderless-versions
protocol: zoo/leaderless-ignores-versions
seeds: [2]
expect: { verdict: failed }
