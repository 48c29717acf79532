extends: shards/ranges
protocol: zoo/shards-split-while-locked
seeds: [3+priorities]
expect: { verdict: failed, by: transactions-linearizable, within: 200 }
