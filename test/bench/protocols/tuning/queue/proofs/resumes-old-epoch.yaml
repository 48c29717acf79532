# A leader that restarts goes on in its old epoch. If it had sent an entry that it then lost, the follower takes the
# next one at that offset for the same.
schema: 1
name: queue, resumes-old-epoch
protocol: ../protocol.ts
options: { bug: resumes-old-epoch }
nodes: { broker: 2, controller: 1 }
duration: 5s
recovery: 0s
seeds: [2] # the power failure loses the entry
network: { latency: 5ms }
disk: { read: 100us, write: 200us, sync: 1ms }
workload:
  type: events
  clients: 2
  script:
    - { client: c1, at: 1s, f: send, value: [[send, events/0, 1]] }
    - { client: c2, at: 1200ms, f: send, value: [[send, events/0, 2]] }
    - { client: c2, at: 3s, f: poll, value: [[poll]] }
faults:
  - { when: { state: { length: 1 }, host: n1 }, after: 100us, kill: { targets: [n1] }, restartAfter: 10ms }
  - { at: 1007ms, partition: { groups: [[c1], [n1, n2]] } }
  - { at: 1500ms, kill: { targets: [n1] } }
checks: [event-log]
expect: failed
