schema: 1
name: a slow clock
about: >
  Two clocks run at different rates, so two machines disagree on how long a lease lasts.
protocol: zoo/lease-cache
nodes: 3
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 80, keys: 2, cas: 0 }
faults:
  - { every: 3s, for: 2500ms, clock: { targets: one, drift: -300000ppm } }
checks: [linearizable]
seeds: [7]
expect: { verdict: failed, by: linearizable }
