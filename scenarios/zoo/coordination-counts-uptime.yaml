extends: coordination/swarm
protocol: zoo/coordination-counts-uptime
seeds: [5]
expect: { verdict: failed, by: session-lasts, within: 200 }
