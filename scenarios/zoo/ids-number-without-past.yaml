extends: ids/leased
protocol: zoo/ids-number-without-past
seeds: [1]
expect: { verdict: failed, by: unique-ids, within: 200 }
