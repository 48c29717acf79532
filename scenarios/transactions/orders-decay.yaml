schema: 1
name: orders on corrupt disks
about: >
  Disks corrupt synced data in ways that checksums detect. Each log has only one copy, so a machine with a damaged log
  stays down and its orders stay incomplete. Neither is checked here. But a machine must not continue with partial
  data: no order may exist twice, and no step may be repeated or compensated out of order.
protocol: transactions/order
options: { stock: 120, stepTimeout: 100ms, outcomesKept: 20, compactionRecords: 30 }
duration: 8s
recovery: 7s
core: all
readBack: none # a machine that stays down cannot answer
network:
  latency: { dist: lognormal, median: 4ms, p99: 40ms, max: 300ms }
  loss: 1%
  duplicate: 2%
workload: { type: order, clients: 8, rate: 60, stopAfter: 9s }
nemesis:
  faults:
    - { kind: kill, weight: 4 }
    - { kind: disk, weight: 8 }
    - partition
    - pause
    - packet
    - hold
    - slow
    - restart
    - clock
  every: { dist: exponential, mean: 350ms }
  lasts: { dist: exponential, mean: 400ms, max: 2s }
  targets: [one, minority, [inventory1], [payments1], [desk1]]
  storage: [keep, lose-unsynced, lose-unsynced, torn]
  budget: { down: none, damage: recoverable }
checks: [saga-order, no-double-order, stock-and-money-conserved]
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
# An operator retried a saga that was about to be parked.
seeds: [36, 102]
