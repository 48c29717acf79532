schema: 1
name: permanent corruption
about: >
  A stored byte changes, and the file has no checksum.
protocol: zoo/no-checksum
nodes: 1
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 80, keys: 3 }
faults:
  - { every: 2s, for: 1s, disk: { targets: all, corrupt: { odds: 5%, rot: stored } } }
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
