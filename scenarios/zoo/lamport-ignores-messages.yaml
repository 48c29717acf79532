extends: clocks/lamport
protocol: zoo/lamport-ignores-messages
seeds: [1]
expect: { verdict: failed, by: clock-condition }
