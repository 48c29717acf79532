extends: ids/ranges
protocol: zoo/ids-ranges-in-memory
seeds: [1]
expect: { verdict: failed, by: unique-ids }
