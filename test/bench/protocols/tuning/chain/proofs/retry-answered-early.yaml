# The head answers a repeated write from its table of clients, without waiting until the tail has the update.
schema: 1
name: a client repeats a write that is stuck in the chain
protocol: ../protocol.ts
options: { bug: retry-answered-early }
nodes: { master: 1, node: 3 }
duration: 2s
network: { latency: 5ms }
disk: { read: 100us, write: 100us, sync: 1ms }
workload:
  type: kv
  clients: 1
  script:
    - { client: c1, at: 100ms, f: put, key: a, value: 1 }
    - { client: c1, at: 400ms, f: get, key: a }
faults:
  - { at: 50ms, for: 600ms, partition: { groups: [[n2], [n3]] } }
checks: [linearizable]
expect: failed
