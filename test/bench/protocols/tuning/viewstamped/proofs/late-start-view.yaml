# A backup accepts startView for the view that it is already in. A late copy takes away operations that it has
# acknowledged, and the next view change loses them.
schema: 1
name: a copy of startView arrives after a write, and then the primary fails
protocol: ../protocol.ts
options: { bug: late-start-view }
nodes: 3
duration: 3s
network: { latency: 5ms }
disk: { read: 100us, write: 100us, sync: 1ms }
workload:
  type: kv
  clients: 1
  script:
    - { client: c1, at: 500ms, f: put, key: a, value: 1 }
    - { client: c1, at: 2s, f: get, key: a }
faults:
  - { at: 50ms, for: 1s, partition: { isolate: [n1] } }
  - { at: 50ms, packet: { targets: [n3], message: startView, once: true, duplicate: 100%, delay: 400ms } }
  - { at: 750ms, kill: { targets: [n2] } }
checks: [linearizable]
expect: failed
