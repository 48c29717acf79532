schema: 1
name: asynchronous replication
about: >
  The primary acknowledges writes at once and replicates them later, so a failover may lose acknowledged writes. Still no
  epoch has two primaries, logs contain only what the primary of each epoch wrote, and in the end all logs are equal.
protocol: replication/primary-secondary
nodes: 5
options: { mode: asynchronous, failoverTimeout: 150ms, heartbeatInterval: 40ms, attemptTimeout: 100ms, snapshotEntries: 4 }
duration: 8s
recovery: 5s
core: all
network:
  loss: 0.5%
clocks: { skew: 100ms, drift: 500ppm }
workload: { type: kv, clients: 4, rate: 60, keys: 2 }
nemesis:
  faults: [partition, packet, hold, bandwidth, { kind: kill, weight: 3 }, restart, pause, slow, clock, disk]
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: exponential, mean: 600ms, min: 20ms }
  targets: [one, minority, primaries, one-client]
  budget: { damage: recoverable }
  swarm: true
vary:
  options.snapshotEntries: [20]
  workload.writesUntil: [4s, 7500ms]
  workload.bursts: [300ms]
  workload.rate: [300]
checks:
  - election-safety
  - never-decreases: follows
  - leader-append-only
  - log-matching
  - replicated-stays
  - followers-catch-up
  - leader-replaced
  - snapshot-installed
  - tail-cut
  - acknowledged-lost
  - progress: { within: 4s }
atLeast: { operations: 50, faults: 1 }
seeds: [2000030+majorities] # the snapshot of a secondary has a lost entry, and that of the idle primary ends before it
