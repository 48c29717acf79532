extends: replication/primary-swarm
protocol: zoo/primary-promotes-stale-log
seeds: [9]
expect: { verdict: failed, by: leader-completeness, within: 200 }
