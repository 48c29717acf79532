schema: 1
name: sagas with random combinations of faults
about: >
  Each seed uses a random selection of faults, limits, timeouts and links. Every saga must end, forward or backward, and
  no step may be executed twice or after its compensation.
protocol: transactions/saga
options: { items: 800, outcomesKept: 20, compactionRecords: 30 }
duration: 10s
recovery: 9s
core: all
network:
  loss: 2%
disk: { sync: { dist: lognormal, median: 5ms, p99: 40ms } }
buggify: true
workload: { type: book, clients: 20, rate: 160, stopAfter: 12s }
nemesis:
  faults: [partition, packet, hold, bandwidth, { kind: kill, weight: 2 }, restart, pause, slow, clock, disk]
  every: { dist: exponential, mean: 300ms }
  lasts: { dist: exponential, mean: 200ms, max: 1s }
  targets: [one, minority, [o1], one-client]
  # Each service has the only copy of its data, so nothing could repair corruption.
  budget: { down: none, damage: none }
  swarm: true
vary:
  options.outcomesKept: [1, 5]
  options.compactionRecords: [5]
  options.stepTimeout: [90ms]
  options.attempts: [2]
  options.attemptTimeout: [100ms]
  disk.sync: [{ dist: lognormal, median: 10ms, p99: 60ms }]
  workload.rate: [300]
checks:
  - saga-order
  - sagas-end: { settle: 0s }
  - log-rewritten
  - promises-kept
  - progress: { within: 5s }
atLeast: { operations: 50, overlapping: 30%, faults: 1 }
