schema: 1
name: one lying server
about: >
  One server sends some clients other values than the rest. A majority of three servers contains at most one server besides it.
protocol: zoo/memory-quorum
nodes: 3
duration: 10s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 60, keys: 2, cas: 0 }
faults:
  - { at: 2s, byzantine: { targets: [n1] } }
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
