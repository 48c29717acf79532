# A follower counts as in sync again when it has what it was sent, although more has been committed in the meantime.
schema: 1
name: queue, joins-behind
protocol: ../protocol.ts
options: { bug: joins-behind }
nodes: { broker: 2, controller: 1 }
duration: 5s
recovery: 0s
network: { latency: 5ms }
disk: { read: 100us, write: 200us, sync: 1ms }
workload:
  type: events
  clients: 2
  script:
    - { client: c1, at: 820ms, f: send, value: [[send, events/0, 1]] }
    - { client: c2, at: 2s, f: send, value: [[send, events/0, 2]] }
    - { client: c2, at: 3500ms, f: poll, value: [[poll]] }
faults:
  - { at: 200ms, for: 650ms, pause: { targets: [n2] } }
  - { at: 857ms, partition: { groups: [[n1], [n2]] } }
  - { at: 930ms, kill: { targets: [n1] }, restartAfter: 2s }
checks: [event-log]
expect: failed
