extends: pbft/lying-primary
protocol: zoo/pbft-small-quorum
seeds: [1]
expect: { verdict: failed, by: state-machine-safety }
