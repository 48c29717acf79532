schema: 1
name: UUIDs on wrong wall clocks
about: >
  Wall clocks jump, stop and disagree, and machines crash, lose their disks and restart. Ids must be unique.
protocol: ids/uuid
nodes: 6
duration: 6s
recovery: 3s
network:
  latency: { dist: lognormal, median: 1ms, p99: 20ms, max: 200ms }
  loss: 1%
  duplicate: 1%
workload: { type: ids, clients: 12, rate: 1500 }
nemesis:
  faults: [{ kind: clock, weight: 3 }, { kind: kill, weight: 3 }, partition, packet, pause]
  every: { dist: exponential, mean: 300ms }
  lasts: { dist: uniform, min: 50ms, max: 1s }
  targets: [one, minority]
  storage: [keep, wipe]
  budget: { damage: any }
  swarm: true
checks:
  - unique-ids
atLeast: { operations: 500, overlapping: 30%, faults: 3 }
