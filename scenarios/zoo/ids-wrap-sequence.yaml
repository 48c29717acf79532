extends: ids/snowflake
protocol: zoo/ids-wrap-sequence
seeds: [1]
expect: { verdict: failed, by: unique-ids }
