schema: 1
name: replication to the secondaries that are in sync
about: >
  A write is acknowledged when both secondaries have it, or after the failover timeout without the one that does not reply. Any two of
  the three servers can choose a new primary. During its lease the primary answers reads alone; clocks drift by less than it allows for.
protocol: replication/primary-secondary
nodes: 3
options:
  mode: in-sync
  reads: leased
  driftPpm: 2000
  failoverTimeout: 150ms
  heartbeatInterval: 40ms
  snapshotEntries: 4
  attemptTimeout: 100ms
recovery: 5s
network:
  loss: 0.5%
clocks: { skew: 200ms, drift: 1000ppm }
workload: { type: kv, rate: 60, keys: 2 }
nemesis:
  faults: [partition, packet, hold, { kind: kill, weight: 2 }, restart, pause, slow, disk]
  targets: [one, primaries, one-client]
  budget: { damage: recoverable }
  swarm: true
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
  - followers-catch-up
  - progress: { within: 4s }
atLeast: { operations: 20, faults: 1 }
