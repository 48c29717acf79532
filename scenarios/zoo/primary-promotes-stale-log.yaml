extends: replication/primary-swarm
protocol: zoo/primary-promotes-stale-log
seeds: [8+quorums]
expect: { verdict: failed, by: leader-completeness, within: 200 }
