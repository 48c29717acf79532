extends: coordination/swarm
protocol: zoo/coordination-counts-uptime
seeds: [10+events]
expect: { verdict: failed, by: session-lasts, within: 200 }
