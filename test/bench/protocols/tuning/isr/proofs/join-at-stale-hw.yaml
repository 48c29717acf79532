# A follower joins the in-sync replicas at the high watermark of a new leader, which is still behind what was committed.
schema: 1
name: isr, join-at-stale-hw
protocol: ../protocol.ts
options: { bug: join-at-stale-hw }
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
  - { at: 200ms, partition: { one-way: { from: [b1, b2], to: [b3] } } }
  - { at: 200ms, partition: { groups: [[b1], [b3]] } }
  - { at: 1030ms, partition: { groups: [[b1], [b2]] } }
  - { at: 1030ms, kill: { targets: [b1], storage: keep }, restartAfter: 1ms }
  - { at: 1400ms, kill: { targets: [b1, b2], storage: keep } }
expect: failed
