# The leader counts its lease from when it handles the replies, not from when it asked. After a pause it trusts grants
# that have long expired.
schema: 1
name: lease, lease-from-reply
protocol: ../protocol.ts
options: { bug: lease-from-reply }
nodes: 3
duration: 5s
recovery: 0s
network: { latency: 5ms }
disk: { read: 100us, write: 200us, sync: 1ms }
workload:
  type: kv
  clients: 3
  script:
    - { client: c3, at: 1s, f: put, key: b, value: 1 }
    - { client: c2, at: 1500ms, f: put, key: a, value: 1 }
    - { client: c1, at: 2900ms, f: get, key: a }
faults:
  - { at: 1008ms, for: 2s, pause: { targets: [n1] } }
  - { at: 1100ms, partition: { groups: [[n1], [c2]] } }
checks: [linearizable]
expect: failed
