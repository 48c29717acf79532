# A replica that already has a version acknowledges it at once, although it may still be writing it to disk. After a
# power failure, a value that was read is on less than a quorum.
schema: 1
name: a replica acknowledges a write-back and loses power
protocol: ../protocol.ts
options: { bug: ack-before-sync }
nodes: 3
duration: 1s
network: { latency: 5ms }
disk: { read: 100us, write: 100us, sync: 20ms }
workload:
  type: kv
  clients: 2
  script:
    - { client: c1, at: 100ms, f: put, key: a, value: 1 }
    - { client: c2, at: 112ms, f: get, key: a }
    - { client: c2, at: 400ms, f: get, key: a }
faults:
  - { at: 112ms, partition: { groups: [[c1], [n2, n3]] } }
  - { at: 120ms, partition: { groups: [[c1], [n1]] } }
  - { at: 0s, for: 350ms, partition: { groups: [[c2], [n3]] } }
  - { at: 135ms, kill: { targets: [n1], storage: lose-all }, restartAfter: 100ms }
  - { at: 200ms, for: 150ms, partition: { groups: [[c2], [n1]] } }
  - { at: 350ms, partition: { groups: [[c2], [n2]] } }
checks: [linearizable]
expect: failed
