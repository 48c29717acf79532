# The new primary takes the longest log, whatever view it is from. The uncommitted operations of a deposed primary
# replace those that were committed since.
schema: 1
name: a deposed primary with a long log takes part in the next view change
protocol: ../protocol.ts
options: { bug: longest-log }
nodes: 3
duration: 3s
network: { latency: 5ms }
disk: { read: 100us, write: 100us, sync: 1ms }
workload:
  type: kv
  clients: 3
  script:
    - { client: c1, at: 100ms, f: put, key: b, value: 1 }
    - { client: c2, at: 100ms, f: put, key: b, value: 2 }
    - { client: c3, at: 600ms, f: put, key: a, value: 3 }
    - { client: c3, at: 2s, f: get, key: a }
faults:
  - { at: 50ms, for: 1s, partition: { groups: [[n1, c1, c2], [n2, n3, c3]] } }
  - { at: 850ms, kill: { targets: [n2] } }
checks: [linearizable]
expect: failed
