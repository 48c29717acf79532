schema: 1
name: a failed write
about: >
  The server ignores that a write failed, and acknowledges it.
protocol: zoo/ignores-errors
nodes: 1
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 80, keys: 3 }
faults:
  - { every: 2s, for: 1s, disk: { targets: all, io-error: { odds: 10%, on: write } } }
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
