extends: clocks/hybrid
protocol: zoo/hlc-forgets-bound
seeds: [4, 5]
expect: { verdict: failed, by: hybrid-clock-sound }
