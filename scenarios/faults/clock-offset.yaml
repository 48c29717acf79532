schema: 1
name: a clock that jumps
about: >
  The clock of the store jumps ahead, so a lease expires there while the cache still trusts it.
protocol: zoo/lease-cache
nodes: 3
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 80, keys: 2, cas: 0 }
faults:
  - { every: 3s, for: 1s, clock: { targets: one, offset: 5s } }
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
