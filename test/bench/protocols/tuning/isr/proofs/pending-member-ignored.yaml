# A leader does not wait for a follower that the controller has already added to the in-sync replicas.
schema: 1
name: isr, pending-member-ignored
protocol: ../protocol.ts
options: { bug: pending-member-ignored }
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
  - { at: 200ms, for: 550ms, partition: { groups: [[b1], [b2, b3]] } }
  - { at: 740ms, partition: { one-way: { from: [k1], to: [b1] } } }
  - { at: 995ms, partition: { groups: [[b1], [b2, b3]] } }
  - { at: 1200ms, kill: { targets: [b1], storage: keep } }
expect: failed
