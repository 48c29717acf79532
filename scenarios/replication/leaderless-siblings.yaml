schema: 1
name: siblings
about: >
  Clients write values that follow from what they have read, or write without reading, and concurrent versions are
  kept side by side. Servers are cut off, crash, lose messages, leave and join. An acknowledged write may be lost only if a
  client that had seen it overwrote it, and no overwritten value may return. Finally, all replicas must be equal.
protocol: replication/leaderless
nodes: 5
spares: 1
options: { conflict: siblings, writeBack: false, antiEntropyInterval: 500ms, handoffInterval: 400ms, compactionRecords: 10 }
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
  faults: [{ kind: partition, weight: 3 }, { kind: kill, weight: 3 }, { kind: members, weight: 2 }, packet, pause, slow]
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: exponential, mean: 700ms, min: 20ms, max: 3s }
  targets: [one, minority, ring]
  storage: [keep, lose-unsynced, lose-unsynced, torn]
checks:
  - siblings-kept
  - siblings-read
  - replicas-agree
  - hint-handed-over
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
