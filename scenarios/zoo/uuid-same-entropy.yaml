extends: ids/uuid
protocol: zoo/uuid-same-entropy
seeds: [4+firsts]
expect: { verdict: failed, by: unique-ids }
