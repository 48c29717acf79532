schema: 1
name: everything at once
about: >
  Partitions, crashes, pauses, bad links and wrong clocks in any order and combination, with at most a minority of the
  servers down at once. Nothing may be lost, and the cluster must recover.
protocol: raft
nodes: 5
options: { attemptTimeout: 100ms, snapshotEntries: 5 }
duration: 15s
recovery: 6s
network:
  latency: { dist: lognormal, median: 2ms, p99: 15ms, max: 100ms }
  loss: 1%
  duplicate: 1%
  reorder: { odds: 2%, by: { dist: exponential, mean: 20ms } }
clocks: { skew: 200ms }
workload: { type: few-values, clients: 6, rate: 60, keys: 2 }
nemesis:
  faults: [partition, packet, { kind: kill, weight: 2 }, pause, clock]
  every: { dist: exponential, mean: 500ms }
  lasts: { dist: exponential, mean: 800ms, min: 50ms }
  targets: [one, minority, leader, one-client]
vary:
  workload.writesUntil: [16s]
checks:
  - election-safety
  - one-vote
  - leader-append-only
  - log-matching
  - entries-stay
  - leader-completeness
  - state-machine-safety
  - replies-current
  - linearizable
  - leader-replaced
  - snapshot-installed
  - followers-catch-up: { within: 2s }
  - progress: { within: 5s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
seeds: [164] # a leader outside the recovery core, which clients reach through its followers only
