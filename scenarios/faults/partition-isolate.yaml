schema: 1
name: an isolated primary
about: >
  The other servers declare the primary dead, but clients can still reach it.
protocol: zoo/heartbeat-primary
nodes: 5
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 5, rate: 60, keys: 2, deletes: 0 }
nemesis:
  faults: [{ kind: partition, variants: [isolate] }]
  every: { dist: exponential, mean: 2s }
  lasts: { dist: uniform, min: 500ms, max: 2s }
  targets: [one, minority, leader]
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
