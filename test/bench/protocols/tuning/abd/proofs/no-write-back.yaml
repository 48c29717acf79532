# A read returns the newest value without storing it on a quorum. If the write is still under way, a later read may
# return the old value.
schema: 1
name: two reads during a write that has reached one replica
protocol: ../protocol.ts
options: { bug: no-write-back }
nodes: 3
duration: 1s
network: { latency: 5ms }
disk: { read: 100us, write: 100us, sync: 1ms }
workload:
  type: kv
  clients: 3
  script:
    - { client: c1, at: 100ms, f: put, key: a, value: 1 }
    - { client: c2, at: 150ms, f: get, key: a }
    - { client: c3, at: 200ms, f: get, key: a }
faults:
  - { at: 112ms, partition: { groups: [[c1], [n2, n3]] } }
  - { at: 0s, partition: { groups: [[c2], [n3]] } }
  - { at: 0s, partition: { groups: [[c3], [n1]] } }
checks: [linearizable]
expect: failed
