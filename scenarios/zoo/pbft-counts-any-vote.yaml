extends: pbft/lying-primary
protocol: zoo/pbft-counts-any-vote
seeds: [1]
expect: { verdict: failed, by: state-machine-safety }
