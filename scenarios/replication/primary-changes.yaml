schema: 1
name: members that change during failovers
about: >
  An operator adds, removes and replaces servers while partitions and crashes cause one failover after the other. One acknowledgement is
  enough, so a failover among the former members could miss writes that only the new ones have.
protocol: replication/primary-secondary
nodes: 3
spares: 2
options: { acknowledgements: 1, failoverTimeout: 120ms, heartbeatInterval: 30ms, attemptTimeout: 80ms, requestTimeout: 500ms, snapshotEntries: 10 }
duration: 8s
recovery: 6s
core: all
network:
  latency: { dist: lognormal, median: 8ms, p99: 40ms, max: 200ms }
  loss: 2%
  duplicate: 1%
workload: { type: kv, clients: 4, rate: 60, keys: 2 }
nemesis:
  faults: [{ kind: members, weight: 3 }, { kind: partition, weight: 3 }, kill]
  every: { dist: exponential, mean: 150ms }
  lasts: { dist: exponential, mean: 300ms, min: 20ms }
  targets: [one, minority, primaries]
  budget: { down: none }
vary:
  workload.writesUntil: [9s]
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
  - members-changed
  - changes-confirmed
  - followers-catch-up: { within: 2s }
  - progress: { within: 5s }
atLeast: { operations: 50, overlapping: 10%, faults: 3 }
seeds: [400012+events] # a failover among later members, while a primary who does not know them acknowledges writes
