schema: 1
name: two-phase commit during crashes
about: >
  The coordinator and the participants crash and restart all the time, often between two steps of one operation or
  while they compact a log, and lose unsynced data. Links are slow and lossy. All of them must reach the same
  decision, and soon.
protocol: transactions/two-phase-commit
options: { accounts: 6, outcomesKept: 20, compactionRecords: 30 }
duration: 12s
recovery: 6s
core: all
network:
  latency: { dist: lognormal, median: 6ms, p99: 50ms, max: 300ms }
  loss: 1%
  duplicate: 2%
disk: { sync: { dist: lognormal, median: 5ms, p99: 40ms } }
workload: { type: transfer, clients: 6, rate: 60, stopAfter: 14500ms }
nemesis:
  faults: [{ kind: kill, weight: 4 }, partition, pause]
  every: { dist: exponential, mean: 300ms }
  lasts: { dist: exponential, mean: 150ms, max: 1s }
  targets: [one, minority, [t1]]
  budget: { down: none }
checks:
  - atomic-commitment
  - in-doubt: { within: 5s }
  - money-conserved: { settle: 0s }
  - log-bounded: { records: 300 }
  - log-rewritten
  - promises-kept
  - progress: { within: 4s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
