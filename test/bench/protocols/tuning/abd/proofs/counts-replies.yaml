# The client counts replies instead of replicas, so a replica that answers a repeated request makes a quorum by
# itself.
schema: 1
name: a write reaches only one replica, twice
protocol: ../protocol.ts
options: { bug: counts-replies }
nodes: 3
duration: 1s
network: { latency: 5ms }
disk: { read: 100us, write: 100us, sync: 1ms }
workload:
  type: kv
  clients: 2
  script:
    - { client: c1, at: 100ms, f: put, key: a, value: 1 }
    - { client: c2, at: 500ms, f: get, key: a }
faults:
  - { at: 0s, partition: { groups: [[c1, n1], [c2, n2, n3]] } }
checks: [linearizable]
expect: failed
