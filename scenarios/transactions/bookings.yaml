schema: 1
name: sagas during crashes
about: >
  The orchestrator and the services crash and restart all the time, often between two steps of one operation or
  while they compact a log, and lose unsynced data. Packets are slow, lost and duplicated. Every saga must end,
  forward or backward.
protocol: transactions/saga
options: { items: 400, outcomesKept: 20, compactionRecords: 30 }
duration: 12s
recovery: 8s
core: all
network:
  latency: { dist: lognormal, median: 6ms, p99: 60ms, max: 500ms }
  loss: 2%
  duplicate: 3%
disk: { sync: { dist: lognormal, median: 5ms, p99: 40ms } }
workload: { type: book, clients: 10, rate: 80, stopAfter: 14s }
nemesis:
  faults: [{ kind: kill, weight: 4 }, partition, pause]
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: exponential, mean: 150ms, max: 1s }
  targets: [one, minority, [o1]]
  budget: { down: none }
checks:
  - saga-order
  - sagas-end: { settle: 0s }
  - log-rewritten
  - promises-kept
  - progress: { within: 4s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
