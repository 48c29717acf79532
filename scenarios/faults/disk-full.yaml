schema: 1
name: a full disk
about: >
  The server ignores that a write did not fit, and acknowledges it.
protocol: zoo/ignores-errors
nodes: 1
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 80, keys: 3 }
faults:
  - { every: 2s, for: 1s, disk: { targets: all, full: true } }
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
