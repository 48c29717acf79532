schema: 1
name: a primary with random combinations of faults
about: >
  Each seed uses a random selection of all kinds of faults except membership changes. A write is acknowledged when two of
  four secondaries have it, and a failover needs three of five servers, so that the new primary has it, too.
protocol: replication/primary-secondary
options: { mode: semi-synchronous, failoverTimeout: 150ms, heartbeatInterval: 40ms, attemptTimeout: 100ms, snapshotEntries: 4, driftPpm: 400000 }
duration: 8s
recovery: 6s
network:
  loss: 0.5%
clocks: { skew: 100ms, drift: 500ppm }
buggify: true
workload: { type: kv, rate: 50, keys: 2 }
nemesis:
  faults:
    - partition
    - packet
    - hold
    - bandwidth
    - { kind: kill, weight: 3 }
    - restart
    - pause
    - slow
    # As far as driftPpm allows, together with the drift above.
    - { kind: clock, offset: 60s, drift: 200000ppm }
    - disk
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: exponential, mean: 600ms, min: 20ms }
  targets: [one, minority, leader, primaries, ring, one-client]
  budget: { damage: recoverable }
  swarm: true
vary:
  options.reads: [leased]
  options.failoverTimeout: [400ms]
  options.attemptTimeout: [30ms]
  options.snapshotEntries: [1000]
  clocks.drift: [200000ppm]
  workload.rate: [500]
  workload.writesUntil: [4s]
checks:
  - election-safety
  - one-vote
  - never-decreases: follows
  - leader-append-only
  - log-matching
  - leader-completeness
  - entries-stay
  - state-machine-safety
  - lease-respected
  - linearizable
  - leader-replaced
  - snapshot-installed
  - tail-cut
  - followers-catch-up: { within: 2s }
  - progress: { within: 5s }
atLeast: { operations: 50, faults: 1 }
