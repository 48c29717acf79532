schema: 1
name: locks in a coordination service with random combinations of faults
about: >
  Each seed injects a random selection of all kinds of faults, with random frequency and duration, into locks that are kept in a
  coordination service, and into their clients. Some clients only read, and share their locks. Each waiting client watches a single
  one before it, which may give up or crash while it is waiting itself. A writer must have the lock alone, and the resource must
  reject late writes.
protocol: locks/coordination
nodes: { node: 3, resource: 1 }
options:
  ttl: 400ms
  ttlMax: 400ms
  driftPpm: 100000
  acquireTimeout: 2s
  retryDelay: 30ms
  callTimeout: 60ms
  attemptTimeout: 60ms
  requestTimeout: 300ms
  electionTimeout: 120ms
  heartbeatInterval: 40ms
  historyMax: 100
duration: 11s
recovery: 1s
core: [n1, n2, r1]
network:
  latency: { dist: lognormal, median: 2ms, p99: 20ms, max: 200ms }
  loss: 1%
clocks: { skew: 500ms, drift: 500ppm }
buggify: true
workload: { type: lock, clients: 5, rate: 50, keys: 1, hold: 20ms, work: 20ms, readers: 30, fair: true }
faults:
  - { every: { dist: exponential, mean: 600ms }, for: 500ms, clock: { targets: all, offset: 5s } }
nemesis:
  faults: [partition, packet, hold, { kind: kill, weight: 3 }, { kind: pause, weight: 3 }, slow, restart, disk]
  every: { dist: exponential, mean: 300ms }
  lasts: { dist: exponential, mean: 400ms, min: 20ms }
  targets: [one, minority, leader, one-client, one-client]
  budget: { damage: none }
  swarm: true
vary:
  workload.ttlMax: [400ms]
  options.requestTimeout: [1s]
  options.historyMax: [5]
  workload.asking: [true]
  workload.hold: [300ms]
checks:
  - mutual-exclusion
  - lock-usable
  - holder-named
  - tokens-unique
  - fencing
  - no-overtaking
  - lock-freed: { within: 2s }
  - state-machine-safety
  - lock-passed-on
  - lock-shared
atLeast: { operations: 50, overlapping: 30%, faults: 3 }
