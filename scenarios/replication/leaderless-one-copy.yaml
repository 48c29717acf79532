schema: 1
name: one copy is enough
about: >
  A write is acknowledged as soon as a single server has stored it, even one that only stands in for a replica. So redundancy hides no
  mistake: whatever a server has acknowledged must survive its crashes, and reach all replicas in the end.
protocol: replication/leaderless
nodes: 5
options: { conflict: siblings, readLevel: one, writeLevel: one, sloppyQuorum: true, writeBack: false, callTimeout: 40ms, antiEntropyInterval: 300ms, handoffInterval: 200ms, compactionRecords: 10 }
duration: 5s
recovery: 4s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 30ms, max: 200ms }
  loss: 1%
clocks: { skew: 200ms, drift: 500ppm }
workload: { type: siblings, clients: 6, rate: 60, keys: 4, writesUntil: 5s }
nemesis:
  faults: [{ kind: partition, weight: 3 }, { kind: kill, weight: 3 }, packet, pause, slow, disk]
  every: { dist: exponential, mean: 300ms }
  lasts: { dist: exponential, mean: 400ms, min: 20ms, max: 3s }
  targets: [one, minority, ring]
  storage: [keep, lose-unsynced, torn]
  budget: { down: none, damage: none }
checks:
  - siblings-kept: { settle: 2500ms }
  - hint-handed-over
  - log-rewritten
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
