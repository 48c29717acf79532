schema: 1
name: primaries replaced by an operator
about: >
  Only an operator replaces the primary, which may be up, cut off or dead, and has no idea which. Whatever happens to the former primary,
  no acknowledged write is lost, and the store goes on with the new one.
protocol: replication/primary-secondary
nodes: 3
options: { failover: manual, failoverTimeout: 120ms, heartbeatInterval: 30ms, attemptTimeout: 60ms, requestTimeout: 300ms, snapshotEntries: 10 }
duration: 4s
recovery: 6s
core: all
network:
  latency: { dist: lognormal, median: 3ms, p99: 30ms, max: 200ms }
  loss: 1%
  duplicate: 1%
clocks: { skew: 50ms, drift: 500ppm }
workload: { type: operated-kv, clients: 10, rate: 100, keys: 2, promoteEvery: 100ms, promoteUntil: 3500ms }
faults:
  # The successor of a primary may be too slow to take over.
  - { at: 0s, every: { dist: exponential, mean: 500ms }, for: 500ms, disk: { targets: one, slow: 400ms } }
nemesis:
  faults: [{ kind: partition, weight: 3 }, { kind: kill, weight: 2 }, restart, packet, hold, pause, disk]
  every: { dist: exponential, mean: 200ms }
  lasts: { dist: exponential, mean: 700ms, min: 50ms }
  targets: [one, minority, primaries]
  budget: { damage: recoverable }
  swarm: true
vary:
  nodes: [5]
  options.reads: [leased]
  options.failover: [automatic]
  workload.promoteEvery: [1s]
checks:
  - election-safety
  - never-decreases: follows
  - leader-append-only
  - log-matching
  - leader-completeness
  - state-machine-safety
  - lease-respected
  - linearizable
  - leader-replaced
  - progress: { within: 5s }
atLeast: { operations: 50, faults: 1 }
