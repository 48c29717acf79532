schema: 1
name: partitions
about: >
  Five servers with partitions of every shape. A leader that is cut off must not return outdated values, and the
  others must elect a new leader without losing acknowledged writes.
protocol: raft
nodes: 5
options: { attemptTimeout: 60ms, snapshotEntries: 5 }
duration: 12s
recovery: 6s
network:
  latency: { dist: lognormal, median: 2ms, p99: 15ms, max: 100ms }
  loss: 0.5%
clocks: { skew: 50ms }
workload: { type: kv, rate: 60, keys: 2 }
nemesis:
  faults: [partition]
  every: { dist: exponential, mean: 1500ms }
  lasts: { dist: exponential, mean: 1500ms, min: 200ms }
  targets: [one, minority, leader]
vary:
  nemesis.every: [{ dist: exponential, mean: 800ms }]
  workload.writesUntil: [13s]
checks:
  - election-safety
  - leader-append-only
  - log-matching
  - entries-stay
  - leader-completeness
  - state-machine-safety
  - replies-current
  - linearizable
  - terms-bounded
  - leader-replaced
  - snapshot-installed
  - followers-catch-up: { within: 2s }
  - progress: { within: 5s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
seeds: [175] # a leader outside the recovery core, which clients reach through its followers only
