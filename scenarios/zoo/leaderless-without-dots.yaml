extends: replication/leaderless-siblings
protocol: zoo/leaderless-without-dots
seeds: [1]
expect: { verdict: failed, by: siblings-kept }
