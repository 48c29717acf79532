extends: clocks/vector
protocol: zoo/vector-forgets-bound
seeds: [1]
expect: { verdict: failed, by: clock-condition }
