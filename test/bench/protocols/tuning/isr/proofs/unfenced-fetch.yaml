# A leader accepts fetches from a follower that is still in an earlier epoch, and has not truncated its log.
schema: 1
name: isr, unfenced-fetch
protocol: ../protocol.ts
options: { bug: unfenced-fetch }
duration: 5s
recovery: 2s
core: all
checks: [linearizable]
workload:
  type: kv
  clients: 2
  script:
    - { client: c1, at: 1010ms, f: put, key: a, value: 1 }
    - { client: c2, at: 1130ms, f: put, key: b, value: 2 }
    - { client: c1, at: 4s, f: get, key: b }
faults:
  - { at: 0s, for: 150ms, partition: { groups: [[k1], [b2, b3]] } }
  - { at: 1s, for: 1500ms, partition: { groups: [[k1], [b3]] } }
  - { at: 1s, for: 100ms, partition: { groups: [[b1], [b2]] } }
  - { at: 1030ms, kill: { targets: [b1], storage: keep }, restartAfter: 1ms }
  - { at: 1500ms, kill: { targets: [b2], storage: keep }, restartAfter: 1ms }
  - { at: 3s, kill: { targets: [b1, b2], storage: keep } }
expect: failed
