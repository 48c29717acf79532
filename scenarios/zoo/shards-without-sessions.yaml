extends: shards/swarm
protocol: zoo/shards-without-sessions
seeds: [13+priorities]
expect: { verdict: failed, by: transactions-linearizable, within: 200 }
