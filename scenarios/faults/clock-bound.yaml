schema: 1
name: clock bounds that are wrong
about: >
  Leases based on clock intervals survive every clock jump, but only as long as the interval contains the true time.
protocol: zoo/lease-cache
nodes: 3
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 80, keys: 2, cas: 0 }
options: { clock: interval }
faults:
  - { every: 3s, for: 1s, clock: { targets: one, offset: 5s, bound: broken } }
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
