schema: 1
name: a slow processor
about: >
  A cache takes so long for each event that its writes happen after its lease has expired.
protocol: zoo/lease-cache
nodes: 3
duration: 30s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 6, rate: 80, keys: 3, gets: 12, puts: 2, cas: 0, deletes: 0 }
faults:
  - { every: { dist: uniform, min: 3s, max: 6s }, for: 2500ms, slow: { targets: [n2], cost: { dist: exponential, mean: 250ms } } }
checks: [linearizable]
seeds: [8]
expect: { verdict: failed, by: linearizable, within: 1000 }
