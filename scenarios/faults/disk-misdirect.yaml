schema: 1
name: misdirected writes
about: >
  Data is written to the wrong place, and the right place keeps its old content.
protocol: zoo/no-checksum
nodes: 1
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 80, keys: 3 }
faults:
  - { every: 2s, for: 1s, disk: { targets: all, misdirect: 10% } }
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
