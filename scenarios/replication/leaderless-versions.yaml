schema: 1
name: reads that ask for a version
about: >
  The reply of one replica is enough for a read, unless that replica lacks something that the client has written or read before. So a session
  reads its own writes, and never an older value than before, during a random selection of all faults.
protocol: replication/leaderless
nodes: 3
options: { consistency: eventual, callTimeout: 60ms, attemptTimeout: 200ms, requestTimeout: 1s, antiEntropyInterval: 500ms, compactionRecords: 60 }
duration: 5s
recovery: 4s
core: all
network:
  latency: { dist: lognormal, median: 3ms, p99: 30ms, max: 200ms }
  loss: 1%
  duplicate: 1%
clocks: { skew: 200ms, drift: 500ppm }
workload: { type: versioned-kv, clients: 5, rate: 60, keys: 2, writesUntil: 6500ms }
nemesis:
  faults: [{ kind: partition, weight: 3 }, { kind: packet, weight: 2 }, hold, { kind: kill, weight: 2 }, restart, pause, slow, clock, disk]
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: exponential, mean: 500ms, min: 20ms }
  targets: [one, minority, one-client]
  budget: { damage: recoverable }
  swarm: true
checks:
  - read-your-writes
  - monotonic-reads
  - writes-kept: { settle: 1500ms }
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
