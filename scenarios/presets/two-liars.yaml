schema: 1
name: two liars among four servers
about: >
  A client believes what two of four servers say, because the protocol tolerates one server that lies. But two servers lie, and tell c2 the
  same old value.
protocol: pbft
nodes: 4
duration: 4s
recovery: 1s
core: all
network: { latency: { dist: uniform, min: 1ms, max: 5ms } }
workload:
  type: kv
  clients: 2
  script:
    - { client: c1, at: 1s, f: put, key: a, value: 1 }
    - { client: c2, at: 1500ms, f: get, key: a }
    - { client: c1, at: 2s, f: put, key: a, value: 2 }
    - { client: c2, at: 3s, f: get, key: a }
faults:
  - { at: 500ms, byzantine: { targets: [n1, n2], deceived: [c2], fields: [value] } }
checks: [linearizable]
seeds: [4]
expect: { verdict: failed, by: linearizable }
