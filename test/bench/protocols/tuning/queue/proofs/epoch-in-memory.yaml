# Brokers do not store the epoch. After a restart, one lets a deposed leader overwrite committed events.
schema: 1
name: queue, epoch-in-memory
protocol: ../protocol.ts
options: { bug: epoch-in-memory }
nodes: { broker: 2, controller: 1 }
duration: 5s
recovery: 0s
network: { latency: 5ms }
disk: { read: 100us, write: 200us, sync: 1ms }
workload:
  type: events
  clients: 2
  script:
    - { client: c2, at: 1900ms, f: send, value: [[send, events/0, 1]] }
    - { client: c1, at: 2400ms, f: send, value: [[send, events/0, 2]] }
    - { client: c1, at: 4s, f: poll, value: [[poll]] }
faults:
  - { at: 1s, for: 1510ms, pause: { targets: [n1] } }
  - { at: 1050ms, for: 1462ms, partition: { one-way: { from: [n2, c2], to: [n1] } } }
  - { at: 2500ms, kill: { targets: [n2] }, restartAfter: 1ms }
checks: [event-log]
expect: failed
