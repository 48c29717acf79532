extends: shards/swarm
protocol: zoo/shards-decide-in-memory
seeds: [61+majorities]
expect: { verdict: failed, by: transactions-linearizable, within: 500 }
