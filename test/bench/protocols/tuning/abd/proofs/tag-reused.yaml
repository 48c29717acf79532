# A writer takes its next tag from the quorum alone. If the quorum has missed its previous write, which timed out,
# two values get the same tag, and the replicas never agree on one of them.
schema: 1
name: a write times out on one replica, and the next write misses that replica
protocol: ../protocol.ts
options: { bug: tag-reused }
nodes: 3
duration: 2s
network: { latency: 5ms }
disk: { read: 100us, write: 100us, sync: 1ms }
workload:
  type: kv
  clients: 2
  script:
    - { client: c1, at: 100ms, f: put, key: a, value: 1 }
    - { client: c1, at: 800ms, f: put, key: a, value: 2 }
    - { client: c2, at: 1100ms, f: get, key: a }
    - { client: c2, at: 1300ms, f: get, key: a }
faults:
  - { at: 112ms, for: 600ms, partition: { groups: [[c1], [n2, n3]] } }
  - { at: 750ms, for: 200ms, partition: { groups: [[c1], [n1]] } }
  - { at: 1s, for: 200ms, packet: { targets: [n2], delay: 5ms } }
  - { at: 1s, for: 200ms, partition: { groups: [[c2], [n3]] } }
  - { at: 1250ms, partition: { groups: [[c2], [n1]] } }
checks: [linearizable]
expect: failed
