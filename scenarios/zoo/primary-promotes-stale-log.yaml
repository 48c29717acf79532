extends: replication/primary-swarm
protocol: zoo/primary-promotes-stale-log
seeds: [3+priorities]
expect: { verdict: failed, by: leader-completeness, within: 200 }
