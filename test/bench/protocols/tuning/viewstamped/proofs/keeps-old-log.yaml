# A replica that learns of a later view from a prepare joins it with the log that it has. Operations that the view
# change has replaced stay in that log, and are executed.
schema: 1
name: a deposed primary returns with an uncommitted write, and later leads again
protocol: ../protocol.ts
options: { bug: keeps-old-log }
nodes: 3
duration: 4s
network: { latency: 5ms }
disk: { read: 100us, write: 100us, sync: 1ms }
workload:
  type: kv
  clients: 2
  script:
    - { client: c1, at: 100ms, f: put, key: b, value: 1 }
    - { client: c2, at: 600ms, f: put, key: a, value: 2 }
    - { client: c2, at: 3200ms, f: get, key: a }
faults:
  - { at: 50ms, for: 1s, partition: { groups: [[n1], [n2, n3, c2]] } }
  - { at: 150ms, partition: { groups: [[c1], [n1, n2, n3]] } }
  - { at: 1500ms, kill: { targets: [n2] }, restartAfter: 600ms }
  - { at: 2500ms, kill: { targets: [n3] } }
checks: [linearizable]
expect: failed
