schema: 1
name: crashing primaries
about: >
  Three servers whose links and disks are about as slow as a failover allows, and power failures that may hit all of them at
  once. Promises and acknowledged writes must be durable, and failovers that collide must become rarer.
protocol: replication/primary-secondary
nodes: 3
options: { failoverTimeout: 80ms, heartbeatInterval: 25ms, attemptTimeout: 60ms, batchEntriesMax: 2, snapshotEntries: 4 }
duration: 8s
recovery: 6s
network:
  latency: { dist: lognormal, median: 8ms, p99: 60ms, max: 300ms }
  loss: 1%
  duplicate: 2%
disk: { sync: { dist: lognormal, median: 20ms, p99: 100ms } }
workload: { type: few-values, clients: 4, rate: 60, keys: 2 }
nemesis:
  faults: [{ kind: kill, weight: 4 }, partition, pause]
  every: { dist: exponential, mean: 150ms }
  lasts: { dist: exponential, mean: 100ms }
  targets: [one, primaries, minority, majority]
  budget: { down: none }
checks:
  - election-safety
  - one-vote
  - never-decreases: follows
  - leader-append-only
  - log-matching
  - leader-completeness
  - entries-stay
  - state-machine-safety
  - linearizable
  - leader-replaced
  - snapshot-installed
  - tail-cut
  - progress: { within: 5s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
seeds: [134, 154, 232] # once failed because coordinators timed out too early
