extends: shards/swarm
protocol: zoo/shards-decide-in-memory
seeds: [22+messages]
expect: { verdict: failed, by: transactions-linearizable, within: 500 }
