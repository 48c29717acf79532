# A leader goes on without a silent follower although the controller has not confirmed that. The follower still counts
# as in sync, and takes over.
schema: 1
name: queue, shrinks-unconfirmed
protocol: ../protocol.ts
options: { bug: shrinks-unconfirmed }
nodes: { broker: 3, controller: 1 }
duration: 5s
recovery: 0s
network: { latency: 5ms }
disk: { read: 100us, write: 200us, sync: 1ms }
workload:
  type: events
  clients: 2
  script:
    - { client: c1, at: 1600ms, f: send, value: [[send, events/0, 1]] }
    - { client: c2, at: 2s, f: send, value: [[send, events/0, 2]] }
    - { client: c2, at: 3500ms, f: poll, value: [[poll]] }
faults:
  - { at: 1s, partition: { groups: [[n1, c1], [n2, n3, ctl1, c2]] } }
checks: [event-log]
expect: failed
