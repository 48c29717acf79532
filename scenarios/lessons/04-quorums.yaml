schema: 1
name: two of three
about: >
  Writes and reads each need two of three servers. n2 misses a write while it is down. Then it coordinates a read, while
  the server that coordinated the write is down. With three regions, c1 asks n1 first, and c2 asks n2.
protocol: replication/leaderless
nodes: 3
options: { regions: 3, antiEntropy: false, readRepair: false, hintedHandoff: false }
duration: 2s
recovery: 100ms
core: all
network: { latency: 20ms }
disk: { write: 0ms, sync: 1ms }
workload:
  type: kv
  clients: 2
  script:
    - { client: c1, at: 100ms, f: put, key: x, value: 1 }
    - { client: c1, at: 500ms, f: put, key: x, value: 2 }
    - { client: c2, at: 1100ms, f: get, key: x }
faults:
  - { at: 400ms, for: 500ms, kill: { targets: [n2], storage: keep } }
  - { at: 1s, kill: { targets: [n1], storage: keep } }
checks: [linearizable]
