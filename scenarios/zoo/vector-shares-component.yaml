extends: clocks/vector
protocol: zoo/vector-shares-component
seeds: [1]
expect: { verdict: failed, by: strong-clock-condition }
