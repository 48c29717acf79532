# The leader measures its lease with the wall clock. When that is set back, the lease outlasts the grants.
schema: 1
name: lease, wall-clock
protocol: ../protocol.ts
options: { bug: wall-clock }
nodes: 3
duration: 5s
recovery: 0s
regression: linearizable # without the bug, the jump has no effect
network: { latency: 5ms }
disk: { read: 100us, write: 200us, sync: 1ms }
workload:
  type: kv
  clients: 2
  script:
    - { client: c2, at: 2s, f: put, key: a, value: 1 }
    - { client: c1, at: 4s, f: get, key: a }
faults:
  - { at: 1s, partition: { groups: [[n1, c1], [n2, n3, c2]] } }
  - { at: 1050ms, clock: { targets: [n1], offset: -30s } }
checks: [linearizable]
expect: failed
