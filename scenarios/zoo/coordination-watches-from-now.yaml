extends: coordination/swarm
protocol: zoo/coordination-watches-from-now
seeds: [4]
expect: { verdict: failed, by: watch-complete }
