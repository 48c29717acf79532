schema: 1
name: a semaphore with two permits
about: >
  Two clients at a time may hold a key. There must never be a third one, although clients crash, are paused, and are cut off.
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
duration: 6s
recovery: 1s
core: [n1, n2, r1]
network:
  latency: { dist: lognormal, median: 2ms, p99: 20ms, max: 200ms }
  loss: 1%
  duplicate: 1%
clocks: { skew: 500ms, drift: 500ppm }
buggify: true
workload: { type: lock, clients: 5, rate: 50, keys: 1, hold: 20ms, work: 20ms, limit: 2 }
faults:
  - { every: { dist: exponential, mean: 600ms }, for: 500ms, clock: { targets: all, offset: 5s } }
nemesis:
  faults: [partition, packet, hold, { kind: kill, weight: 3 }, { kind: pause, weight: 3 }, slow, restart, disk]
  every: { dist: exponential, mean: 300ms }
  lasts: { dist: exponential, mean: 400ms, min: 20ms }
  targets: [one, minority, leader, one-client, one-client]
  budget: { damage: none }
  swarm: true
checks:
  - mutual-exclusion
  - lock-usable
  - lock-shared
  - lock-freed: { within: 2s }
atLeast: { operations: 50, overlapping: 30%, faults: 3, roles: [node] } # holders of a semaphore do not write
