extends: clocks/lamport
protocol: zoo/lamport-forgets-bound
seeds: [1]
expect: { verdict: failed, by: clock-condition }
