schema: 1
name: a worker that is paused for longer than its lease
about: >
  Three workers share two numbers. Two of them are paused for four times the duration of their leases. The third one
  gets one of their numbers, and although its wall clock is behind, it uses only times above those that were used
  before. The old holder generates no ids when it continues, because it counts its lease from when it asked for it.
protocol: ids/leased
nodes: { node: 3 }
options: { workerBits: 1, sequenceBits: 2, lease: 500ms, callTimeout: 100ms, attemptTimeout: 50ms }
duration: 6s
recovery: 2s
core: all
network: { latency: 2ms }
disk: { sync: 2ms }
workload: { type: ids, clients: 3, rate: 300 }
faults:
  - { at: 1s, clock: { targets: [n3], offset: -1500ms } }
  - { at: 2s, for: 2s, pause: { targets: [n1, n2] } }
  - { at: 50ms, kill: { targets: [n3], storage: wipe }, restartAfter: 1500ms }
checks:
  - unique-ids
  - worker-number-exclusive
  - worker-number-passed-on
