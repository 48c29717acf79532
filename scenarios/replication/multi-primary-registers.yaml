schema: 1
name: one of several concurrent writes wins
about: >
  Clients read and write a few keys at any of three primaries, which are cut off and crash, and whose clocks differ. Of concurrent
  writes, the one with the latest time wins. In the end, all reads of a key must return the same value.
protocol: replication/multi-primary
nodes: 3
options: { exchangeInterval: 200ms, exchangeTimeout: 200ms, compactionRecords: 60 }
duration: 5s
recovery: 4s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 30ms, max: 200ms }
  loss: 1%
  duplicate: 2%
clocks: { skew: 200ms, drift: 500ppm }
workload: { type: kv, clients: 6, rate: 50, keys: 2, cas: 0, deletes: 0, writesUntil: 5s }
nemesis:
  faults: [{ kind: partition, weight: 3 }, { kind: kill, weight: 3 }, packet, pause, slow, clock, disk]
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: exponential, mean: 700ms, min: 20ms, max: 3s }
  targets: [one, minority, ring]
  storage: [keep, lose-unsynced, lose-unsynced, torn]
  # One server acknowledges a write, so nothing could repair corruption.
  budget: { damage: none }
  swarm: true
vary:
  options.conflict: [first-write-wins]
checks:
  - convergence: { settle: 2s }
  - agrees: content per received
  - replicas-agree
  - conflict-detected
  - primaries-exchanged
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 1 }
