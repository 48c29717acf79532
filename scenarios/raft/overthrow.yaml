schema: 1
name: short-lived leaders
about: >
  Leaders crash or are cut off as soon as they are elected, with entries of several terms that no other server has.
  Every later leader must have all committed entries.
protocol: raft
nodes: 3
options:
  electionTimeout: 60ms
  heartbeatInterval: 20ms
  batchEntriesMax: 1
  inflightMax: 1
duration: 12s
recovery: 6s
network:
  latency: { dist: lognormal, median: 8ms, p99: 60ms, max: 300ms }
  loss: 1%
  duplicate: 1%
workload: { type: kv, clients: 5, rate: 200, keys: 2 }
nemesis:
  faults: [kill, partition]
  every: { dist: exponential, mean: 100ms }
  lasts: { dist: exponential, mean: 200ms }
  targets: [leader]
  budget: { down: none }
vary:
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
  # Not followers-catch-up: with one entry per round trip, a follower gets entries no faster than the leader commits new ones.
  - progress: { within: 5s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
seeds: [14] # a leader outside the recovery core, which clients reach through its followers only
