schema: 1
name: an event log with consumers that come and go
about: >
  Each seed injects a random selection of faults into a log on Raft, its producers and its consumers. Partitions pass from
  one consumer to another. No acknowledged event may be lost, doubled, skipped or out of order.
protocol: events/log
nodes: 3
options:
  partitions: 3
  sessionTimeout: 400ms
  pollEventsMax: 5
  snapshotEntries: 40
  attemptTimeout: 100ms
duration: 5s
recovery: 5500ms
network:
  latency: { dist: lognormal, median: 2ms, p99: 15ms, max: 100ms }
  loss: 1%
clocks: { skew: 100ms, drift: 500ppm }
buggify: true
workload: { type: events, clients: 6, rate: 120 }
faults:
  - { every: { dist: exponential, mean: 1s }, kill: { targets: [c1, c2] }, restartAfter: 100ms }
nemesis:
  faults:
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
vary:
  options.snapshotEntries: [5]
checks:
  - event-log
  - events-delivered
  - never-decreases-while-up: machine.committed.*.*
  - state-machine-safety
  - leader-completeness
  - progress: { within: 5s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
