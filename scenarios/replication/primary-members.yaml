schema: 1
name: a primary whose secondaries change
about: >
  An operator adds, removes and replaces servers, together with a random selection of all other faults. A new server must have the data
  before it counts. One acknowledgement is enough here, so while the members change, a failover among the former members could miss
  writes that the new ones have.
protocol: replication/primary-secondary
nodes: 4
spares: 2
options: { acknowledgements: 1, failoverTimeout: 120ms, heartbeatInterval: 30ms, attemptTimeout: 80ms, requestTimeout: 500ms, snapshotEntries: 10 }
duration: 8s
recovery: 6s
core: all
network:
  latency: { dist: lognormal, median: 4ms, p99: 30ms, max: 200ms }
  loss: 0.5%
  duplicate: 0.5%
clocks: { skew: 100ms, drift: 500ppm }
workload: { type: kv, clients: 4, rate: 60, keys: 2 }
nemesis:
  faults:
    - { kind: members, weight: 4 }
    - { kind: partition, weight: 2 }
    - packet
    - hold
    - { kind: kill, weight: 2 }
    - restart
    - pause
    - slow
    - clock
    - disk
  every: { dist: exponential, mean: 250ms }
  lasts: { dist: exponential, mean: 400ms, min: 20ms }
  targets: [one, minority, primaries]
  budget: { damage: recoverable }
  swarm: true
vary:
  workload.writesUntil: [9s]
  options: [{ mode: in-sync, failoverTimeout: 120ms, heartbeatInterval: 30ms, attemptTimeout: 80ms, requestTimeout: 500ms, snapshotEntries: 10 }]
checks:
  - same-members
  - quorums-intersect
  - election-safety
  - never-decreases: follows
  - leader-append-only
  - log-matching
  - leader-completeness
  - state-machine-safety
  - linearizable
  - leader-replaced
  - snapshot-installed
  - members-changed
  - changes-confirmed
  - followers-catch-up: { within: 2s }
  - progress: { within: 5s }
atLeast: { operations: 50, faults: 1 }
seeds: [70004+events] # the snapshot for a server whose join had timed out was still being sent when it joined again
