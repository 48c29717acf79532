extends: ids/snowflake
protocol: zoo/ids-follow-clock
seeds: [1]
expect: { verdict: failed, by: unique-ids }
