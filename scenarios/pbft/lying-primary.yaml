schema: 1
name: a lying primary
about: >
  The first primary sends the other servers conflicting messages, each second about other fields, while servers crash and restart. All
  servers that execute a request must execute the same one.
protocol: pbft
options: { viewTimeout: 150ms, statusInterval: 50ms, attemptTimeout: 100ms, checkpointInterval: 10 }
duration: 4s
recovery: 0s
core: majority
network:
  latency: { dist: lognormal, median: 2ms, p99: 15ms, max: 100ms }
  loss: 0.5%
workload: { type: kv, clients: 5, rate: 40, keys: 2 }
faults:
  - { at: 500ms, every: 1s, for: 900ms, byzantine: { targets: [n1] } }
nemesis:
  faults: [kill, partition]
  every: { dist: exponential, mean: 1s }
  lasts: { dist: exponential, mean: 200ms }
  targets: [one]
  budget: { down: none }
checks: [state-machine-safety, linearizable, view-changed]
atLeast: { operations: 50, faults: 3 }
