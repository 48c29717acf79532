schema: 1
name: two halves with a bridge
about: >
  Each half has its own primary, and the server between them replicates for both.
protocol: zoo/heartbeat-primary
nodes: 5
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 5, rate: 60, keys: 2, deletes: 0 }
nemesis:
  faults: [{ kind: partition, variants: [bridge] }]
  every: { dist: exponential, mean: 2s }
  lasts: { dist: uniform, min: 500ms, max: 2s }
  targets: [one, minority, leader]
checks: [linearizable]
seeds: [4]
expect: { verdict: failed, by: linearizable }
