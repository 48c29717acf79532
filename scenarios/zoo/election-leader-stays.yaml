extends: election/swarm
protocol: zoo/election-leader-stays
seeds: [3]
expect: { verdict: failed, by: election-safety }
