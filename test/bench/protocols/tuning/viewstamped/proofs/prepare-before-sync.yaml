# The primary sends prepare while it is still writing the operation to its own disk. If it restarts before the
# backups miss it, it gives the same number to another operation, and takes their acknowledgments of the first for
# those of the second.
schema: 1
name: the primary loses power during a write and is back at once
protocol: ../protocol.ts
options: { bug: prepare-before-sync }
nodes: 3
duration: 3s
network: { latency: 5ms }
disk: { read: 100us, write: 100us, sync: 5ms }
workload:
  type: kv
  clients: 2
  script:
    - { client: c1, at: 120ms, f: put, key: b, value: 1 }
    - { client: c2, at: 200ms, f: put, key: a, value: 2 }
    - { client: c2, at: 1500ms, f: get, key: a }
faults:
  - { at: 127ms, kill: { targets: [n1], storage: lose-all }, restartAfter: 10ms }
  - { at: 600ms, kill: { targets: [n1] } }
checks: [linearizable]
expect: failed
