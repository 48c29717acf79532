schema: 1
name: servers are added
about: >
  Two empty servers join at once. A majority of the new cluster can then include just one of the old servers.
protocol: zoo/moved-quorum
nodes: 3
spares: 4
duration: 12s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 60, keys: 30, cas: 0 }
faults:
  - { at: 2s, members: { add: [n4, n5] } }
  - { at: 3s, members: { add: [n6, n7] } }
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable, within: 500 }
