# A server that joins the chain as its tail answers reads before it has received the data of its predecessor.
schema: 1
name: a read reaches the new tail before the snapshot does
protocol: ../protocol.ts
options: { bug: reads-before-snapshot }
nodes: { master: 1, node: 3 }
duration: 3s
network: { latency: 5ms }
disk: { read: 100us, write: 100us, sync: 1ms }
workload:
  type: kv
  clients: 2
  script:
    - { client: c1, at: 1s, f: put, key: a, value: 1 }
    - { client: c2, at: 1600ms, f: get, key: a }
faults:
  - { at: 50ms, kill: { targets: [n3] }, restartAfter: 1400ms }
  - { at: 1400ms, for: 400ms, partition: { groups: [[n2], [n3]] } }
checks: [linearizable]
expect: failed
