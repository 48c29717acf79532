schema: 1
name: learners
about: >
  An operator adds learners all the time: servers that receive the log, but do not count for majorities. Later they become voters, which are
  removed again, while links fail and servers crash in random combinations.
protocol: raft
nodes: 3
spares: 3
options: { electionTimeout: 80ms, heartbeatInterval: 25ms, attemptTimeout: 60ms, requestTimeout: 500ms, snapshotEntries: 20 }
duration: 10s
recovery: 6s
core: all
network:
  latency: { dist: lognormal, median: 3ms, p99: 20ms, max: 100ms }
  loss: 0.5%
workload: { type: kv, clients: 4, rate: 60, keys: 2 }
faults:
  - { every: 600ms, members: { addLearner: one-spare } }
nemesis:
  faults: [{ kind: partition, weight: 3 }, packet, hold, kill, restart, pause, slow, members]
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: exponential, mean: 600ms, min: 20ms }
  targets: [one, minority, leader]
  budget: { damage: recoverable }
  swarm: true
vary:
  workload.writesUntil: [11s]
checks:
  - same-members
  - election-safety
  - leader-append-only
  - log-matching
  - entries-stay
  - leader-completeness
  - state-machine-safety
  - quorums-intersect
  - replies-current
  - reads-confirmed
  - linearizable
  - learner-follows
  - changes-confirmed
  - followers-catch-up: { within: 2s }
  - progress: { within: 5s }
atLeast: { operations: 100, overlapping: 20%, faults: 3 }
