schema: 1
name: followers far behind
about: >
  Servers are down or cut off until the leader has discarded the entries that they lack, and receive a snapshot instead.
  Messages are duplicated, reordered and held back, so that old snapshots arrive late. In the end all servers must catch up.
protocol: raft
nodes: 5
options: { electionTimeout: 100ms, heartbeatInterval: 30ms, attemptTimeout: 60ms, snapshotEntries: 4, batchCharactersMax: 1000 }
duration: 10s
recovery: 5s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 30ms, max: 400ms }
  loss: 1%
  duplicate: 20%
  reorder: { odds: 5%, by: { dist: exponential, mean: 100ms } }
workload: { type: kv, clients: 8, rate: 300, keys: 2 }
nemesis:
  faults: [{ kind: kill, weight: 2 }, partition, hold]
  every: { dist: exponential, mean: 200ms }
  lasts: { dist: exponential, mean: 300ms, min: 100ms }
  targets: [one, minority]
vary:
  options.batchCharactersMax: [50]
  workload.writesUntil: [8s]
  workload.bursts: [300ms]
checks:
  - same-members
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
  - followers-catch-up
  - progress: { within: 4s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
