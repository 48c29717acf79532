extends: pbft/swarm
protocol: zoo/pbft-trusts-one-copy
seeds: [21]
expect: { verdict: failed, by: same-requests, within: 500 }
