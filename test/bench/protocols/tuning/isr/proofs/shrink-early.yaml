# A leader stops waiting for a follower before the controller has removed it from the in-sync replicas.
schema: 1
name: isr, shrink-early
protocol: ../protocol.ts
options: { bug: shrink-early }
duration: 5s
recovery: 2s
core: all
checks: [linearizable]
workload:
  type: kv
  clients: 1
  script:
    - { client: c1, at: 1s, f: put, key: a, value: 1 }
    - { client: c1, at: 2500ms, f: get, key: a }
faults:
  - { at: 0s, for: 150ms, partition: { groups: [[k1], [b2, b3]] } }
  - { at: 800ms, partition: { groups: [[b1], [b2, b3]] } }
  - { at: 1s, partition: { groups: [[b1], [k1]] } }
  - { at: 2s, kill: { targets: [b1], storage: keep } }
expect: failed
