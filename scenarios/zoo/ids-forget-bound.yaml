extends: ids/snowflake
protocol: zoo/ids-forget-bound
seeds: [1]
expect: { verdict: failed, by: unique-ids }
