schema: 1
name: an event log whose servers change
about: >
  An operator adds, removes and replaces servers, often the leader, while consumers come and go. No acknowledged event may be lost, doubled,
  skipped or out of order.
protocol: events/log
nodes: 3
spares: 2
options:
  partitions: 3
  sessionTimeout: 400ms
  pollEventsMax: 5
  snapshotEntries: 40
  attemptTimeout: 100ms
# Raft only guarantees progress while messages are much faster than its election timeout (§5.6 of its paper). A leader whose links stay slow,
# but still reach a quorum, remains the leader and may commit too little for these clients.
assumes: { allServers: true }
duration: 5s
recovery: 5500ms
network:
  latency: { dist: lognormal, median: 2ms, p99: 15ms, max: 100ms }
  loss: 1%
  duplicate: 1%
clocks: { skew: 100ms, drift: 500ppm }
buggify: true
workload: { type: events, clients: 6, rate: 120 }
faults:
  - { every: { dist: exponential, mean: 1s }, kill: { targets: [c1, c2] }, restartAfter: 100ms }
  - { every: 800ms, members: { replace: leader } }
nemesis:
  faults:
    - members
    - partition
    - packet
    - hold
    - { kind: kill, weight: 2 }
    - restart
    - { kind: pause, weight: 2 }
    - slow
    - clock
    - disk
  every: { dist: exponential, mean: 500ms }
  lasts: { dist: exponential, mean: 500ms, min: 20ms }
  targets: [one, minority, leader, one-client]
  budget: { damage: recoverable }
  swarm: true
checks:
  - same-members
  - event-log
  - events-delivered
  - members-changed
  - never-decreases-while-up: machine.committed.*.*
  - state-machine-safety
  - leader-completeness
  - progress: { within: 5s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
