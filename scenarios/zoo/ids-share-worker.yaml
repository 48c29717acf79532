extends: ids/snowflake
protocol: zoo/ids-share-worker
seeds: [1]
expect: { verdict: failed, by: unique-ids }
