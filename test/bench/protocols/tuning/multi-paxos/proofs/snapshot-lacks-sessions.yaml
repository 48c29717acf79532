# Snapshots leave out the sessions of the clients. A server that starts from one executes a repeated request again.
schema: 1
name: multi-paxos, snapshot-lacks-sessions
protocol: ../protocol.ts
options: { bug: snapshot-lacks-sessions, snapshotEvery: 1 }
nodes: 3
duration: 5s
recovery: 0s
network: { latency: 5ms }
disk: { read: 100us, write: 200us, sync: 1ms }
workload:
  type: kv
  clients: 2
  script:
    - { client: c1, at: 1s, f: put, key: a, value: 1 }
    - { client: c2, at: 1050ms, f: get, key: a }
    - { client: c2, at: 1100ms, f: put, key: a, value: 2 }
    - { client: c2, at: 3s, f: get, key: a }
faults:
  - { at: 1008ms, for: 1100ms, partition: { groups: [[c1], [n1, n2, n3]] } }
  - { at: 1300ms, kill: { targets: [n2] }, restartAfter: 1ms }
  - { at: 1320ms, kill: { targets: [n3] }, restartAfter: 1ms }
  - { at: 1340ms, kill: { targets: [n1] }, restartAfter: 1ms }
checks: [linearizable]
expect: failed
