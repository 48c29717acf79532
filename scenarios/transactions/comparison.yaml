schema: 1
name: orders, executed in different ways
about: >
  Customers place orders while services and coordinators crash and are cut off. skerry analyze compare runs it with several
  protocols: it fits all of them.
protocol: transactions/order
options: { stock: 2000, openingBalance: 20000, requestTimeout: 5s }
duration: 8s
recovery: 7s
core: all
network:
  latency: { dist: lognormal, median: 4ms, p99: 20ms, max: 100ms }
disk: { sync: { dist: lognormal, median: 2ms, p99: 10ms } }
workload: { type: order, clients: 12, rate: 90, mends: 0, numbers: 1000, stopAfter: 8s }
nemesis:
  faults: [kill, partition]
  every: { dist: exponential, mean: 500ms }
  lasts: { dist: exponential, mean: 400ms, max: 2s }
  targets: [one, minority]
  budget: { down: none }
checks: [no-double-order, stock-and-money-conserved, orders-whole, order-isolation: { onlyMeasure: true }]
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
