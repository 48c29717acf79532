extends: ids/uuid
protocol: zoo/uuid-same-entropy
seeds: [1]
expect: { verdict: failed, by: unique-ids }
