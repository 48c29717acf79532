extends: replication/primary-swarm
protocol: zoo/primary-acknowledges-alone
seeds: [6]
expect: failed
