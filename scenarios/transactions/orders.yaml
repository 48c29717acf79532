schema: 1
name: orders during crashes
about: >
  Orchestrators and services crash and restart, are cut off, overloaded and paused, and their disks are slow, full
  and faulty. Customers place some orders twice. Finally, every order must be complete, cancelled or reported, no
  order may exist twice, and stock and money must add up. Disks keep what was synced, because a machine with a damaged
  log stays down (see orders-decay).
protocol: transactions/order
options: { stock: 120, stepTimeout: 100ms, outcomesKept: 20, compactionRecords: 30 }
duration: 8s
recovery: 7s
core: all
network:
  latency: { dist: lognormal, median: 4ms, p99: 40ms, max: 300ms }
  loss: 1%
  duplicate: 2%
workload: { type: order, clients: 8, rate: 60, stopAfter: 9s }
nemesis:
  faults:
    - { kind: kill, weight: 4 }
    - { kind: disk, weight: 2 }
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
  budget: { down: none, damage: none }
  swarm: true
vary:
  options.reservationTtl: [300ms]
checks:
  - saga-order
  - orders-whole
  - no-double-order
  - stock-and-money-conserved
  - order-parked
  - log-rewritten
  - promises-kept
  - progress: { within: 5s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
