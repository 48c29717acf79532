schema: 1
name: vector clocks and crashes
about: >
  Machines crash and restart, and messages are lost, duplicated and reordered. Timestamps must represent causality
  exactly.
protocol: clocks/vector
nodes: 5
duration: 10s
recovery: 4s
network:
  latency: { dist: lognormal, median: 2ms, p99: 30ms, max: 200ms }
  loss: 1%
  duplicate: 1%
  reorder: 2%
workload: { type: stamps, clients: 6, rate: 60 }
nemesis:
  faults: [{ kind: kill, weight: 2 }, partition, packet, pause, clock]
  every: { dist: exponential, mean: 800ms }
  lasts: { dist: uniform, min: 200ms, max: 2s }
  targets: [one, minority]
checks:
  - clock-condition
  - strong-clock-condition
  - clock-resumed
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
