schema: 1
name: a lock service on Raft with random combinations of faults
about: >
  Each seed injects a random selection of all kinds of faults, with random frequency and duration, into a lock
  service on Raft and its clients. Clocks drift by less than the service tolerates, and wall clocks jump. Leases
  must not overlap, whichever server leads, the resource must reject late writes, and no waiting client may be overtaken.
protocol: locks/raft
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
duration: 10s
recovery: 1s
core: [n1, n2, r1]
network:
  latency: { dist: lognormal, median: 2ms, p99: 20ms, max: 200ms }
  loss: 1%
clocks: { skew: 500ms, drift: 500ppm }
buggify: true
workload: { type: lock, clients: 5, rate: 50, hold: 30ms, work: 30ms, fair: true }
faults:
  - { every: { dist: exponential, mean: 600ms }, for: 500ms, clock: { targets: all, offset: 5s } }
  - { every: { dist: exponential, mean: 1s }, for: 1s, clock: { targets: [n1, n3], drift: 20000ppm } }
  - { every: { dist: exponential, mean: 1s }, for: 1s, clock: { targets: [c1, c2, c3], drift: -20000ppm } }
nemesis:
  faults:
    - partition
    - packet
    - hold
    - { kind: kill, weight: 3 }
    - { kind: pause, weight: 3 }
    - slow
    - restart
    - disk
  every: { dist: exponential, mean: 350ms }
  lasts: { dist: exponential, mean: 400ms, min: 20ms }
  targets: [one, minority, leader, one-client]
  budget: { damage: none }
  swarm: true
vary:
  workload.ttlMax: [400ms]
  options.requestTimeout: [1s]
  workload.asking: [true]
  workload.hold: [300ms]
checks:
  - mutual-exclusion
  - lock-usable
  - holder-named
  - lock-kept
  - tokens-unique
  - fencing
  - no-overtaking
  - election-safety
  - state-machine-safety
  - lock-passed-on
  - line-formed
  - stale-write-refused
atLeast: { operations: 50, overlapping: 30%, faults: 3 }
seeds: [22] # the resource refuses a stale write
