# A server that restarts votes at once, although the lease that it granted before the crash is still running.
schema: 1
name: lease, grant-forgotten
protocol: ../protocol.ts
options: { bug: grant-forgotten, lease: 800ms, renewal: 20ms, callTimeout: 100ms }
nodes: 3
duration: 5s
recovery: 0s
network: { latency: 5ms }
disk: { read: 100us, write: 200us, sync: 1ms }
workload:
  type: kv
  clients: 2
  script:
    - { client: c2, at: 2s, f: put, key: a, value: 1 }
    - { client: c1, at: 2600ms, f: get, key: a }
faults:
  - { at: 1s, partition: { groups: [[n1], [n3, c2]] } }
  - { at: 2s, partition: { groups: [[n1], [n2]] } }
  - { at: 2s, kill: { targets: [n2] }, restartAfter: 1ms }
checks: [linearizable]
expect: failed
