schema: 1
name: a lock on one server with random combinations of faults
about: >
  Each seed injects a random selection of all kinds of faults, with random frequency and duration, into the server
  that keeps the locks, the resource that they guard, and the clients. Node and resource write everything to disk
  before they reply. Leases must not overlap, and the resource must reject late writes.
protocol: locks/single-node
nodes: { node: 1, resource: 1 }
options: { ttl: 250ms, ttlMax: 250ms, driftPpm: 100000, acquireTimeout: 2s, retryDelay: 20ms, callTimeout: 60ms }
duration: 10s
recovery: 4500ms
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 30ms, max: 300ms }
  loss: 1%
  duplicate: 1%
clocks: { skew: 500ms, drift: 500ppm }
workload: { type: lock, ttlMax: 250ms, clients: 6, rate: 60, keys: 2, hold: 30ms, work: 40ms, autoRenew: true, fair: true }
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
  targets: [one, one-client, all]
  storage: [keep, lose-unsynced, lose-all, torn]
  budget: { down: none }
  swarm: true
vary:
  options.ttl: [100ms]
  options.acquireTimeout: [200ms]
  options.callTimeout: [300ms]
  network.latency: [{ dist: lognormal, median: 5ms, p99: 250ms, max: 1s }]
  network.duplicate: [20%]
  network.reorder: [{ odds: 10%, by: { dist: exponential, mean: 200ms } }]
  network.partitions: [send]
  disk.sync: [{ dist: lognormal, median: 10ms, p99: 60ms }]
  workload.keys: [1, 5]
  workload.autoRenew: [false]
  workload.fair: [false]
  workload.hold: [300ms]
  workload.readers: [40]
  workload.asking: [true]
checks:
  - mutual-exclusion
  - lock-usable
  - holder-named
  - lock-kept
  - fencing
  - tokens-unique
  - no-overtaking
  - lock-freed: { within: 400ms }
  - lock-passed-on
  - lock-released
  - lock-renewed
  - progress: { within: 4s }
atLeast: { operations: 50, faults: 3 }
