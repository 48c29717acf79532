# Told that a slot is chosen, a follower executes what it has accepted there, even if that came from an earlier
# leader. The restarts of n2 make n1 the next leader.
schema: 1
name: multi-paxos, learns-any-ballot
protocol: ../protocol.ts
options: { bug: learns-any-ballot }
nodes: 3
duration: 7s
recovery: 0s
network: { latency: 5ms }
disk: { read: 100us, write: 200us, sync: 1ms }
workload:
  type: kv
  clients: 3
  script:
    - { client: c1, at: 1010ms, f: put, key: a, value: 1 }
    - { client: c2, at: 1500ms, f: put, key: b, value: 2 }
    - { client: c3, at: 5s, f: get, key: b }
faults:
  - { at: 1s, for: 2s, partition: { groups: [[n1, c1], [n2, n3, c2]] } }
  - { at: 1030ms, for: 1960ms, pause: { targets: [n1] } }
  - { at: 3500ms, partition: { isolate: [n3] } }
  - { at: 3250ms, every: 250ms, times: 6, kill: { targets: [n2] }, restartAfter: 1ms }
checks: [linearizable]
expect: failed
