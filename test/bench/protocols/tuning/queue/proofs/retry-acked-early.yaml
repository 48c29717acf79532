# A leader that finds a repeated event in its log acknowledges it at once, although it may not be committed yet.
schema: 1
name: queue, retry-acked-early
protocol: ../protocol.ts
options: { bug: retry-acked-early }
nodes: { broker: 3, controller: 1 }
duration: 5s
recovery: 0s
network: { latency: 5ms }
disk: { read: 100us, write: 200us, sync: 1ms }
workload:
  type: events
  clients: 2
  script:
    - { client: c1, at: 1010ms, f: send, value: [[send, events/0, 1]] }
    - { client: c2, at: 2s, f: send, value: [[send, events/0, 2]] }
    - { client: c2, at: 3500ms, f: poll, value: [[poll]] }
faults:
  - { at: 1s, partition: { groups: [[n1, c1], [n2, n3, ctl1, c2]] } }
  - { at: 1s, packet: { targets: [n1], from: c1, once: true, duplicate: 100%, delay: 10ms } }
checks: [event-log]
expect: failed
