schema: 1
name: failover of a lock
about: >
  Primaries crash, are paused, and are cut off from their replicas or from the sentinel that promotes another one,
  and servers lose unsynced data. No two clients may hold the same lock, whichever server is the primary.
protocol: locks/replicated
nodes: { node: 3, sentinel: 1, resource: 1 }
options:
  ttl: 800ms
  ttlMax: 800ms
  acquireTimeout: 2s
  retryDelay: 20ms
  callTimeout: 60ms
  pingInterval: 40ms
  downAfter: 150ms
duration: 10s
recovery: 4500ms
core: [n1, n2, s1, r1]
network:
  loss: 1%
clocks: { skew: 500ms, drift: 500ppm }
workload: { type: lock, clients: 6, rate: 60, hold: 100ms, work: 30ms }
nemesis:
  faults: [{ kind: partition, weight: 3 }, { kind: kill, weight: 3 }, pause, packet, disk]
  every: { dist: exponential, mean: 300ms }
  lasts: { dist: exponential, mean: 500ms, min: 20ms, max: 2s }
  targets: [primaries, primaries, one, all, one-client]
  budget: { down: none, damage: none }
vary:
  workload.ttlMax: [800ms]
  workload.fair: [true]
  workload.autoRenew: [true]
  workload.asking: [true]
checks:
  - mutual-exclusion
  - lock-usable
  - lock-kept
  - holder-named
  - fencing
  - changes-stored
  - lock-freed: { within: 1s }
  - lock-passed-on
  - progress: { within: 4s }
atLeast: { operations: 30, overlapping: 30%, faults: 3 }
