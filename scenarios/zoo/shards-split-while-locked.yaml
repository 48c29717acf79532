extends: shards/ranges
protocol: zoo/shards-split-while-locked
seeds: [28+firsts]
expect: { verdict: failed, by: transactions-linearizable, within: 200 }
