extends: clocks/hybrid
protocol: zoo/hlc-believes-anything
seeds: [1, 2]
expect: { verdict: failed, by: hybrid-clock-sound }
