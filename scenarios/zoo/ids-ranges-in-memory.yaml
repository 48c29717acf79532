extends: ids/ranges
protocol: zoo/ids-ranges-in-memory
seeds: [2+events]
expect: { verdict: failed, by: unique-ids }
