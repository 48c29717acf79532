extends: election/swarm
protocol: zoo/election-by-coin-flip
seeds: [2]
expect: failed
