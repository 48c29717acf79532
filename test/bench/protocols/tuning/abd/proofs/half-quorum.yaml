# The quorum is half of the replicas, rounded up. With an even number of replicas, two quorums need not overlap.
schema: 1
name: four replicas are split in halves
protocol: ../protocol.ts
options: { bug: half-quorum }
nodes: 4
duration: 1s
network: { latency: 5ms }
disk: { read: 100us, write: 100us, sync: 1ms }
workload:
  type: kv
  clients: 2
  script:
    - { client: c1, at: 100ms, f: put, key: a, value: 1 }
    - { client: c2, at: 200ms, f: get, key: a }
faults:
  - { at: 0s, for: 300ms, partition: { groups: [[c1, n1, n2], [c2, n3, n4]] } }
checks: [linearizable]
expect: failed
