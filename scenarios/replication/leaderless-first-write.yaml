schema: 1
name: first write wins
about: >
  The first write to a key stays; later ones are acknowledged but have no effect. The clocks of the servers, which
  differ and jump, decide which write is the first, and one reply is enough for each operation. Servers are cut off,
  crash, lose messages and return. Finally, all replicas must agree on one write for each key.
protocol: replication/leaderless
nodes: 5
options: { conflict: first-write-wins, readLevel: one, writeLevel: one, timestamps: wall-clock, hintedHandoff: false, antiEntropyInterval: 500ms, compactionRecords: 60 }
duration: 5s
recovery: 5s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 20ms, max: 200ms }
  loss: 2%
  duplicate: 1%
clocks: { skew: 200ms, drift: 500ppm }
workload: { type: kv, clients: 6, rate: 70, keys: 4, cas: 0, deletes: 0, writesUntil: 5s }
nemesis:
  faults: [{ kind: partition, weight: 3 }, { kind: kill, weight: 3 }, packet, pause, clock, disk]
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: exponential, mean: 700ms, min: 20ms, max: 3s }
  targets: [one, minority, ring]
  storage: [keep, lose-unsynced, lose-unsynced, torn]
checks:
  - replicas-agree
  - read-repaired
  - replicas-exchanged
  - progress: { within: 3s }
seeds: [7025+majorities] # a probe was the first to write a key, and the next probe expected to overwrite it
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
