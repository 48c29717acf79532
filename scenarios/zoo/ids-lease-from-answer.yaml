extends: ids/leased
protocol: zoo/ids-lease-from-answer
seeds: [2+events]
expect: { verdict: failed, by: worker-number-exclusive, within: 200 }
