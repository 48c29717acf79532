schema: 1
name: transfers that lock two rows in any order
about: >
  Transactions of a database lock the rows of two accounts, one after the other, in any order. Clients and the database
  crash, are paused and cut off. Deadlocks must end at once, and no money may be made or lost.
protocol: locks/database
options: { accounts: 4, transactionTimeout: 1s, attemptTimeout: 300ms }
duration: 10s
recovery: 6s
core: all
network:
  latency: { dist: lognormal, median: 3ms, p99: 20ms, max: 200ms }
  loss: 1%
  duplicate: 2%
workload: { type: transfer, clients: 8, rate: 120, stopAfter: 13s }
nemesis:
  faults: [{ kind: kill, weight: 2 }, pause, partition, packet, slow]
  every: { dist: exponential, mean: 600ms }
  lasts: { dist: exponential, mean: 300ms, min: 20ms, max: 2s }
  targets: [one, one-client, one-client]
  budget: { down: none }
checks:
  - no-deadlock
  - deadlock-ended
  - money-conserved: { settle: 0s }
  - promises-kept
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
seeds:
  - 233 # a transfer gives up in time, although the database is slow
  - 5009+majorities # a probe loses two requests in a row, which is no stall
