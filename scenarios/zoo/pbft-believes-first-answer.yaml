extends: pbft/lying-primary
protocol: zoo/pbft-believes-first-answer
seeds: [1]
expect: { verdict: failed, by: linearizable }
