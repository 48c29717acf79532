extends: replication/primary-swarm
protocol: zoo/primary-acknowledges-alone
seeds: [6]
expect: { verdict: failed, within: 200 }
