extends: shards/members
protocol: zoo/shards-founded-again
seeds: [4]
expect: { verdict: failed }
