extends: shards/swarm
protocol: zoo/shards-without-sessions
seeds: [18]
expect: { verdict: failed, by: transactions-linearizable, within: 200 }
