schema: 1
name: servers are removed
about: >
  The servers that stored a write are removed, and the remaining one does not have it.
protocol: zoo/moved-quorum
nodes: 3
spares: 0
duration: 12s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms }, loss: 15% }
workload: { type: kv, clients: 4, rate: 60, keys: 30, cas: 0 }
faults:
  - { at: 2s, members: { remove: [n1] } }
  - { at: 3s, members: { remove: [n2] } }
checks: [linearizable]
seeds: [4]
expect: { verdict: failed, by: linearizable, within: 500 }
