# The leader answers reads from its latest copy, which may never reach a majority.
schema: 1
name: lease, dirty-read
protocol: ../protocol.ts
options: { bug: dirty-read }
nodes: 3
duration: 5s
recovery: 0s
network: { latency: 5ms }
disk: { read: 100us, write: 200us, sync: 1ms }
workload:
  type: kv
  clients: 2
  script:
    - { client: c1, at: 1010ms, f: put, key: a, value: 1 }
    - { client: c2, at: 1030ms, f: get, key: a }
    - { client: c2, at: 2500ms, f: get, key: a }
faults:
  - { at: 1s, partition: { groups: [[n1, c1], [n2, n3]] } }
checks: [linearizable]
expect: failed
