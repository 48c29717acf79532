extends: replication/primary-swarm
protocol: zoo/primary-acknowledges-alone
seeds: [5+majorities]
expect: { verdict: failed, within: 200 }
