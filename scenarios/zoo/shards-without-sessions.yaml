extends: shards/swarm
protocol: zoo/shards-without-sessions
seeds: [7+overlaps]
expect: { verdict: failed, by: transactions-linearizable, within: 200 }
