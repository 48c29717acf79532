# A new leader proposes nothing for a slot in which no promise has a proposal, so the slots after it are never
# executed.
schema: 1
name: multi-paxos, gaps-left-open
protocol: ../protocol.ts
options: { bug: gaps-left-open }
nodes: 3
duration: 2s
recovery: 7s
core: [n2, n3]
network: { latency: 5ms }
disk: { read: 100us, write: 200us, sync: 1ms }
workload:
  type: kv
  clients: 2
  script:
    - { client: c1, at: 1s, f: put, key: a, value: 1 }
    - { client: c2, at: 1030ms, f: put, key: b, value: 2 }
    - { client: c2, at: 5200ms, f: get, key: b }
faults:
  - { at: 1s, for: 20ms, partition: { groups: [[n1], [n2, n3]] } }
  - { at: 1060ms, kill: { targets: [n1] } }
checks: [progress]
expect: failed
