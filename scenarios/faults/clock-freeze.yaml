schema: 1
name: a stopped clock
about: >
  A lease never expires for a cache whose clock has stopped.
protocol: zoo/lease-cache
nodes: 3
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 80, keys: 2, cas: 0 }
faults:
  - { every: 4s, for: 3500ms, clock: { targets: one, freeze: true } }
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
