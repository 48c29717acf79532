schema: 1
name: servers are replaced
about: >
  Servers are replaced by empty ones, one after another, until a majority has no data.
protocol: zoo/moved-quorum
nodes: 3
spares: 3
duration: 12s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 60, keys: 30, cas: 0 }
faults:
  - { at: 2s, members: { replace: [n1] } }
  - { at: 2500ms, members: { replace: [n2] } }
checks: [linearizable]
seeds: [2]
expect: { verdict: failed, by: linearizable }
