schema: 1
name: a random partition
about: >
  Some servers cannot hear the primary and follow the next one.
protocol: zoo/heartbeat-primary
nodes: 5
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 5, rate: 60, keys: 2, deletes: 0 }
nemesis:
  faults: [{ kind: partition, variants: [random] }]
  every: { dist: exponential, mean: 2s }
  lasts: { dist: uniform, min: 500ms, max: 2s }
  targets: [one, minority, leader]
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
