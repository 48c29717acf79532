extends: pbft/swarm
protocol: zoo/pbft-trusts-one-copy
seeds: [3+priorities]
expect: { verdict: failed, by: state-machine-safety, within: 500 }
