extends: replication/multi-primary-objects
protocol: zoo/multi-primary-reuses-slots
seeds: [5]
expect: { verdict: failed, by: agrees }
