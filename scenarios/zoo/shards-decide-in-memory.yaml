extends: shards/swarm
protocol: zoo/shards-decide-in-memory
seeds: [12]
expect: { verdict: failed, by: transactions-linearizable, within: 500 }
