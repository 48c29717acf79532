extends: clocks/hybrid
protocol: zoo/hlc-forgets-counter
seeds: [1, 2]
expect: { verdict: failed, by: clock-condition }
