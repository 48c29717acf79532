schema: 1
name: crashing leaders
about: >
  Servers crash and restart all the time, often between two steps of one operation, and lose what they had not synced.
  Slow links make elections collide. Votes and acknowledged entries must survive.
protocol: raft
nodes: 5
options: { electionTimeout: 100ms, heartbeatInterval: 30ms, batchEntriesMax: 1, inflightMax: 1, snapshotEntries: 4 }
duration: 12s
recovery: 6s
network:
  latency: { dist: lognormal, median: 8ms, p99: 60ms, max: 300ms }
  loss: 1%
  duplicate: 1%
workload: { type: kv, clients: 5, rate: 60, keys: 2 }
nemesis:
  faults: [{ kind: kill, weight: 4 }, partition, pause]
  every: { dist: exponential, mean: 150ms }
  lasts: { dist: exponential, mean: 80ms }
  targets: [one, leader, minority]
  budget: { down: none }
vary:
  nemesis.targets: [[majority, leader]]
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
  - leader-replaced
  - snapshot-installed
  - followers-catch-up: { within: 2s }
  - progress: { within: 5s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
