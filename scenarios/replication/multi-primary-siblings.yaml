schema: 1
name: concurrent writes at several primaries
about: >
  Clients write values that follow from what they have read, or write without reading, at any of three primaries that are cut off and
  crash. Concurrent versions are kept side by side. In the end, an acknowledged write may be missing only if a client that had seen it
  overwrote it.
protocol: replication/multi-primary
nodes: 3
options: { conflict: siblings, exchangeInterval: 200ms, exchangeTimeout: 200ms, compactionRecords: 60 }
duration: 5s
recovery: 4s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 30ms, max: 200ms }
  loss: 1%
  duplicate: 2%
clocks: { skew: 200ms, drift: 500ppm }
workload: { type: siblings, clients: 6, rate: 50, keys: 2, writesUntil: 5s }
nemesis:
  faults: [{ kind: partition, weight: 3 }, { kind: kill, weight: 3 }, packet, pause, slow, disk]
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: exponential, mean: 700ms, min: 20ms, max: 3s }
  targets: [one, minority, ring]
  storage: [keep, lose-unsynced, lose-unsynced, torn]
  # One server acknowledges a write, so nothing could repair corruption.
  budget: { damage: none }
  swarm: true
checks:
  - siblings-kept: { settle: 2s }
  - agrees: content per received
  - conflict-detected
  - primaries-exchanged
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 1 }
