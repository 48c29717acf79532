schema: 1
name: session guarantees
about: >
  Every read goes to a random server, which may be behind. The client says how far it has seen the log, and a server that is
  not that far does not answer. So a session reads its own writes, and never an older state than before.
protocol: replication/primary-secondary
nodes: 3
options: { reads: any, failoverTimeout: 150ms, heartbeatInterval: 40ms, attemptTimeout: 100ms, snapshotEntries: 4 }
duration: 8s
recovery: 5s
network:
  latency: { dist: lognormal, median: 3ms, p99: 20ms, max: 150ms }
  loss: 0.5%
clocks: { skew: 100ms, drift: 500ppm }
workload: { type: kv, clients: 4, rate: 60, keys: 2, deletes: 0 }
nemesis:
  faults: [partition, packet, { kind: kill, weight: 2 }, pause, slow, clock, disk]
  every: { dist: exponential, mean: 500ms }
  lasts: { dist: exponential, mean: 500ms, min: 20ms }
  targets: [one, primaries, one-client]
  budget: { damage: recoverable }
vary:
  workload.writesUntil: [9s]
checks:
  - election-safety
  - never-decreases: follows
  - log-matching
  - leader-completeness
  - state-machine-safety
  - read-your-writes
  - monotonic-reads
  - leader-replaced
  - snapshot-installed
  - read-at-secondary
  - followers-catch-up: { within: 2s }
  - progress: { within: 4s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
