extends: ids/leased
protocol: zoo/ids-number-without-past
seeds: [12+firsts]
expect: { verdict: failed, by: unique-ids, within: 200 }
