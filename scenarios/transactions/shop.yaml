schema: 1
name: a shop during crashes
about: >
  Services crash and restart and are cut off while customers place orders and look at the stock. Every order must be
  complete, cancelled or reported, and announced by exactly one event. The stock that customers see must be up to
  date in the end.
protocol: transactions/shop
options: { stock: 300, stepTimeout: 100ms, outcomesKept: 20, compactionRecords: 30 }
duration: 8s
recovery: 8s
core: all
network:
  latency: { dist: lognormal, median: 3ms, p99: 30ms, max: 200ms }
  loss: 1%
  duplicate: 2%
workload: { type: order, clients: 8, rate: 60, looks: 40, stopAfter: 9s }
nemesis:
  faults: [{ kind: kill, weight: 4 }, partition, pause, packet, hold, slow, clock]
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: exponential, mean: 400ms, max: 2s }
  targets: [one, minority, [inventory1], [announcer1], [front1]]
  storage: [keep, lose-unsynced, lose-unsynced, torn]
  budget: { down: none, damage: none }
  swarm: true
checks:
  - saga-order
  - orders-whole
  - no-double-order
  - stock-and-money-conserved
  - promises-kept
  - order-events
  - stock-shown
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
