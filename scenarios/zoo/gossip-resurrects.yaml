extends: gossip/deletions
protocol: zoo/gossip-resurrects
seeds: [1]
expect: failed
