extends: replication/leaderless-members
protocol: zoo/leaderless-switches-at-once
seeds: [10+events]
expect: { verdict: failed, by: linearizable, within: 200 }
