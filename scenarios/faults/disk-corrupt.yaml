schema: 1
name: corrupt reads
about: >
  A read returns a wrong byte now and then, and the file has no checksum.
protocol: zoo/no-checksum
nodes: 1
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 80, keys: 3 }
faults:
  - { every: 2s, for: 1s, disk: { targets: all, corrupt: { odds: 5%, rot: transient } } }
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
