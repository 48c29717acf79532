schema: 1
name: two-phase commit in a network that splits
about: >
  The network splits again and again, for longer than participants in doubt wait before they ask others. They must
  stay in doubt rather than decide differently from those on the other side. Three-phase commit does decide, and
  fails here.
protocol: transactions/two-phase-commit
options: { accounts: 6, inquiryTimeout: 100ms, outcomesKept: 20, compactionRecords: 30 }
duration: 12s
recovery: 6s
core: all
network:
  latency: { dist: lognormal, median: 6ms, p99: 30ms, max: 100ms }
disk: { sync: { dist: lognormal, median: 5ms, p99: 40ms } }
workload: { type: transfer, clients: 6, rate: 60, stopAfter: 14500ms }
nemesis:
  faults: [{ kind: partition, weight: 4 }, kill]
  every: { dist: exponential, mean: 500ms }
  lasts: { dist: exponential, mean: 700ms, max: 3s }
  targets: [one, minority, [t1]]
  budget: { down: none }
checks:
  - atomic-commitment
  - money-conserved: { settle: 0s }
  - log-rewritten
  - promises-kept
  - progress: { within: 4s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
