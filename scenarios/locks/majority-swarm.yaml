schema: 1
name: Redlock with random combinations of faults
about: >
  Each seed injects a random selection of all kinds of faults, with random frequency and duration, into five servers
  that store nothing on disk, and their clients. No two clients may hold a majority at the same time. Redlock has no
  fencing tokens, so writes to the resource are not checked.
protocol: locks/redlock
nodes: { node: 5, resource: 1 }
options: { ttl: 250ms, ttlMax: 250ms, driftPpm: 100000, acquireTimeout: 2s, retryDelay: 20ms, callTimeout: 60ms }
duration: 10s
recovery: 4500ms
core: all
network:
  loss: 1%
clocks: { skew: 500ms, drift: 500ppm }
workload: { type: lock, ttlMax: 250ms, clients: 6, rate: 60, hold: 30ms, work: 40ms, autoRenew: true }
faults:
  - { every: { dist: exponential, mean: 600ms }, for: 500ms, clock: { targets: all, offset: 5s } }
nemesis:
  faults:
    - partition
    - packet
    - hold
    - bandwidth
    - { kind: kill, weight: 2 }
    - restart
    - { kind: pause, weight: 2 }
    - slow
    - disk
    # The rates of two clocks differ by less than driftPpm.
    - { kind: clock, weight: 2, offset: 5s, drift: 45000ppm }
  every: { dist: exponential, mean: 300ms }
  lasts: { dist: exponential, mean: 400ms, min: 20ms }
  targets: [one, minority, one-client]
  storage: [keep, lose-unsynced, lose-all, torn]
  budget: { down: none }
  swarm: true
vary:
  options.ttl: [100ms]
  nodes: [{ node: 3 }, { node: 4 }]
  options.acquireTimeout: [200ms]
  workload.autoRenew: [false]
  workload.hold: [300ms]
  workload.asking: [true]
checks:
  - mutual-exclusion
  - lock-usable
  - holder-named
  - lock-freed: { within: 400ms }
  - lock-passed-on
  - lock-renewed
  - progress: { within: 4s }
atLeast: { operations: 50, faults: 3 }
seeds:
  - 81 # copies of requests arrive after the client has given up
  - 100204+events # servers that have just restarted are asked who holds a lock
