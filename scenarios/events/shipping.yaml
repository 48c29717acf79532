schema: 1
name: orders that are shipped once
about: >
  A shop stores orders and announces them in an event log, and workers have them shipped. All of them crash and restart, are
  cut off, overloaded and paused. In the end, every order must have one event and one shipment, or be a dead letter.
protocol: events/shipping
options: { partitions: 3, sessionTimeout: 400ms, pollEventsMax: 5, attemptTimeout: 60ms, requestTimeout: 400ms }
duration: 6s
recovery: 6s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 20ms, max: 200ms }
  loss: 1%
  duplicate: 2%
workload: { type: shipped-orders, clients: 5, rate: 60, stopAfter: 7s } # then the workers need time for their backlog
nemesis:
  faults:
    - { kind: kill, weight: 4 }
    - partition
    - { kind: pause, weight: 2 }
    - packet
    - hold
    - slow
    - restart
    - clock
    - disk
  every: { dist: exponential, mean: 350ms }
  lasts: { dist: exponential, mean: 400ms, max: 2s }
  targets: [one, [shop1], [worker1], [worker2], [depot1], leader]
  storage: [keep, lose-unsynced, lose-unsynced, torn]
  budget: { down: none, damage: none }
  swarm: true
checks:
  - orders-announced
  - orders-shipped-once
  - dead-letter
  - never-decreases-while-up: machine.committed.*.*
  - promises-kept
  - progress: { within: 4s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
seeds: [10209, 2000200+majorities, 5001998+priorities] # the workers had a backlog
