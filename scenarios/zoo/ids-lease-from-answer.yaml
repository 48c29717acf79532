extends: ids/leased
protocol: zoo/ids-lease-from-answer
seeds: [1]
expect: { verdict: failed, by: worker-number-exclusive, within: 200 }
