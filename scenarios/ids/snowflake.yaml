schema: 1
name: ids on wrong wall clocks
about: >
  Wall clocks jump, stop and disagree, while machines crash and restart. Each millisecond allows only four ids per
  worker, so the sequence is often exhausted. Ids must be unique.
protocol: ids/snowflake
nodes: 4
options: { sequenceBits: 2 }
duration: 8s
recovery: 4s
network:
  latency: { dist: lognormal, median: 1ms, p99: 20ms, max: 200ms }
  loss: 1%
  duplicate: 1%
workload: { type: ids, clients: 8, rate: 500 }
nemesis:
  faults: [{ kind: clock, weight: 4 }, { kind: kill, weight: 3 }, partition, packet, pause]
  every: { dist: exponential, mean: 300ms }
  lasts: { dist: uniform, min: 50ms, max: 1s }
  targets: [one, minority]
checks:
  - unique-ids
  - progress: { within: 3s }
atLeast: { operations: 500, overlapping: 30%, faults: 5 }
