extends: pbft/lying-primary
protocol: zoo/pbft-forgets-prepared
seeds: [1]
expect: { verdict: failed, by: state-machine-safety }
