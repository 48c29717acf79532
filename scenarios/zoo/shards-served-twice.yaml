extends: shards/swarm
protocol: zoo/shards-served-twice
seeds: [1]
expect: { verdict: failed, by: transactions-linearizable }
