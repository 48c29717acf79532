# A follower truncates its log to its own high watermark, which lags behind what was committed.
schema: 1
name: isr, truncate-to-hw
protocol: ../protocol.ts
options: { bug: truncate-to-hw }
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
  - { at: 1030ms, partition: { groups: [[b1], [b2, b3]] } }
  - { at: 1030ms, kill: { targets: [b2, b3], storage: keep }, restartAfter: 1ms }
  - { at: 1200ms, kill: { targets: [b1], storage: keep } }
expect: failed
