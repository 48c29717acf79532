extends: replication/leaderless-members
protocol: zoo/leaderless-switches-at-once
seeds: [12]
expect: { verdict: failed, by: linearizable, within: 200 }
