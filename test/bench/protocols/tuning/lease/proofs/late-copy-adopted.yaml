# A follower adopts every copy of the current term, also a late one that is older than its own. It forgets a write
# that it has acknowledged.
schema: 1
name: lease, late-copy-adopted
protocol: ../protocol.ts
options: { bug: late-copy-adopted }
nodes: 3
duration: 5s
recovery: 0s
network: { latency: 5ms }
disk: { read: 100us, write: 200us, sync: 1ms }
workload:
  type: kv
  clients: 2
  script:
    - { client: c1, at: 1150ms, f: put, key: a, value: 1 }
    - { client: c2, at: 3s, f: get, key: a }
faults:
  - { at: 950ms, partition: { groups: [[n1], [n3]] } }
  - { at: 1s, packet: { targets: [n2], from: n1, once: true, duplicate: 100%, delay: 300ms } }
  - { at: 1200ms, kill: { targets: [n1] } }
checks: [linearizable]
expect: failed
