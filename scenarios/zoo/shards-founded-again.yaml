extends: shards/members
protocol: zoo/shards-founded-again
seeds: [3+priorities]
expect: { verdict: failed }
