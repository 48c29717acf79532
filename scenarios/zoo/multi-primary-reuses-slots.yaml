extends: replication/multi-primary-objects
protocol: zoo/multi-primary-reuses-slots
seeds: [4+firsts]
expect: { verdict: failed, by: agrees }
