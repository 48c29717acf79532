schema: 1
name: two-phase commit with random combinations of faults
about: >
  Each seed uses a random selection of faults, cluster size, limits, timeouts and links. All participants must reach the
  same decision about a transaction, however late a message about it arrives.
protocol: transactions/two-phase-commit
options: { accounts: 6, outcomesKept: 20, compactionRecords: 30 }
duration: 10s
recovery: 9s
core: all
network:
  loss: 1%
disk: { sync: { dist: lognormal, median: 5ms, p99: 40ms } }
buggify: true
workload: { type: transfer, clients: 6, rate: 60, stopAfter: 14500ms }
nemesis:
  faults: [partition, packet, hold, bandwidth, { kind: kill, weight: 2 }, restart, pause, slow, clock, disk]
  every: { dist: exponential, mean: 300ms }
  lasts: { dist: exponential, mean: 200ms, max: 1s }
  targets: [one, minority, [t1], one-client]
  # Each account has only one copy, so nothing could repair corruption.
  budget: { down: none, damage: none }
  swarm: true
vary:
  nodes.participant: [2, 4]
  options.outcomesKept: [1, 5]
  options.compactionRecords: [5]
  options.voteTimeout: [50ms]
  options.inquiryTimeout: [50ms]
  options.attemptTimeout: [100ms]
  disk.sync: [{ dist: lognormal, median: 10ms, p99: 60ms }]
  workload.rate: [300]
checks:
  - atomic-commitment
  - votes-recalled
  - in-doubt: { from: 10s, within: 3s }
  - money-conserved: { settle: 0s }
  - log-bounded: { records: 300 }
  - log-rewritten
  - promises-kept
  - progress: { within: 5s }
atLeast: { operations: 25, overlapping: 30%, faults: 1 }
seeds: [10580+events] # in doubt for 6 seconds, among faults that did not stop
