# A server counts its lease from the arrival of the reply instead of from its request. After a slow reply, the old
# tail still answers reads when the master has replaced it.
schema: 1
name: the last reply of the master to the tail is slow
protocol: ../protocol.ts
options: { bug: lease-from-reply }
nodes: { master: 1, node: 3 }
duration: 2s
network: { latency: 5ms }
disk: { read: 100us, write: 100us, sync: 1ms }
workload:
  type: kv
  clients: 2
  script:
    - { client: c2, at: 50ms, f: get, key: a }
    - { client: c1, at: 830ms, f: put, key: a, value: 1 }
    - { client: c2, at: 950ms, f: get, key: a }
faults:
  - { at: 90ms, packet: { targets: [n3], from: m1, once: true, delay: 450ms } }
  - { at: 150ms, for: 1s, partition: { one-way: { from: [n3], to: [m1] } } }
checks: [linearizable]
expect: failed
