# A new leader looks only at the accepted proposals in the promises. It takes slots that the others have compacted for
# free ones.
schema: 1
name: multi-paxos, promised-snapshot-ignored
protocol: ../protocol.ts
options: { bug: promised-snapshot-ignored, snapshotEvery: 2 }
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
    - { client: c1, at: 1100ms, f: put, key: b, value: 2 }
    - { client: c2, at: 3s, f: get, key: a }
faults:
  - { at: 500ms, partition: { groups: [[n1], [n3]] } }
  - { at: 500ms, kill: { targets: [n3] }, restartAfter: 1s }
  - { at: 1750ms, kill: { targets: [n1] } }
checks: [linearizable]
expect: failed
