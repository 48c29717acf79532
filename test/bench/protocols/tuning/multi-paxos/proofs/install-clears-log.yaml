# A server that installs a snapshot discards all that it has accepted, also for slots after the snapshot.
schema: 1
name: multi-paxos, install-clears-log
protocol: ../protocol.ts
options: { bug: install-clears-log, snapshotEvery: 3 }
nodes: 3
duration: 5s
recovery: 0s
network: { latency: 5ms }
disk: { read: 100us, write: 200us, sync: 1ms }
workload:
  type: kv
  clients: 3
  script:
    - { client: c1, at: 1s, f: put, key: a, value: 1 }
    - { client: c2, at: 1s, f: put, key: a, value: 2 }
    - { client: c3, at: 1s, f: put, key: a, value: 3 }
    - { client: c1, at: 1250ms, f: put, key: b, value: 4 }
    - { client: c2, at: 3s, f: get, key: b }
faults:
  - { at: 950ms, for: 200ms, partition: { groups: [[n1], [n2]] } }
  - { at: 1150ms, partition: { groups: [[n1], [n3]] } }
  - { at: 1150ms, for: 200ms, packet: { targets: [n2], message: catchUp, delay: 200ms } }
  - { at: 1240ms, for: 60ms, packet: { targets: [n2], message: heartbeat, loss: 100% } }
  - { at: 1300ms, kill: { targets: [n1] } }
checks: [linearizable]
expect: failed
