schema: 1
name: partitioned primaries
about: >
  Partitions of every shape, including one-way ones, so that a primary still reaches some servers after others have replaced
  it. A server that has promised an epoch must ignore the primaries of earlier ones.
protocol: replication/primary-secondary
nodes: 5
options: { failoverTimeout: 120ms, heartbeatInterval: 30ms, attemptTimeout: 60ms, snapshotEntries: 4 }
duration: 8s
recovery: 5s
network:
  latency: { dist: lognormal, median: 4ms, p99: 40ms, max: 300ms }
  loss: 1%
  duplicate: 1%
clocks: { skew: 50ms }
workload: { type: kv, rate: 60, keys: 2 }
nemesis:
  faults: [{ kind: partition, weight: 3 }, pause, kill]
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: exponential, mean: 600ms, min: 100ms }
  targets: [one, minority, primaries]
vary:
  options.snapshotEntries: [2]
  workload.writesUntil: [9s]
checks:
  - never-decreases: follows
  - leader-append-only
  - log-matching
  - leader-completeness
  - state-machine-safety
  - linearizable
  - leader-replaced
  - snapshot-installed
  - tail-cut
  - followers-catch-up: { within: 2s }
  - progress: { within: 4s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
