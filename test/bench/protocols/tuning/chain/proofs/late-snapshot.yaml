# A joining server installs every snapshot of the current epoch, not only the first. One that arrives late takes away
# updates that the server has committed since.
schema: 1
name: a copy of a snapshot arrives after the next write
protocol: ../protocol.ts
options: { bug: late-snapshot }
nodes: { master: 1, node: 3 }
duration: 3s
network: { latency: 5ms }
disk: { read: 100us, write: 100us, sync: 1ms }
workload:
  type: kv
  clients: 1
  script:
    - { client: c1, at: 1220ms, f: put, key: a, value: 1 }
    - { client: c1, at: 1350ms, f: get, key: a }
faults:
  - { at: 50ms, kill: { targets: [n3] }, restartAfter: 1s }
  - { at: 1s, packet: { targets: [n3], message: snapshot, once: true, duplicate: 100%, delay: 210ms } }
  - { at: 1100ms, for: 400ms, partition: { one-way: { from: [n3], to: [m1] } } }
checks: [linearizable]
expect: failed
