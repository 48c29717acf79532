schema: 1
name: clients that are paused for longer than their lock
about: >
  Clients are paused for longer than their locks last, crash while they hold one, and are cut off or overloaded. So
  is the server that keeps the locks, and its clock jumps now and then. Leases must not overlap, the resource must
  reject late writes, and no key may stay locked.
protocol: locks/single-node
nodes: { node: 1, resource: 1 }
options: { ttl: 200ms, ttlMax: 200ms, acquireTimeout: 2s, retryDelay: 20ms, callTimeout: 60ms }
duration: 15s
recovery: 8s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 30ms, max: 300ms }
  loss: 1%
  duplicate: 1%
clocks: { skew: 500ms, drift: 500ppm }
workload: { type: lock, clients: 6, rate: 60, keys: 2, hold: 30ms, work: 40ms }
faults:
  - { every: { dist: exponential, mean: 2s }, for: 500ms, clock: { targets: [n1], offset: 5s } }
  - { every: { dist: exponential, mean: 2s }, for: 500ms, slow: { targets: one, cost: { dist: exponential, mean: 4ms } } }
nemesis:
  faults: [{ kind: pause, weight: 4 }, { kind: kill, weight: 2 }, partition, packet]
  every: { dist: exponential, mean: 250ms }
  lasts: { dist: exponential, mean: 500ms, min: 20ms, max: 2s }
  targets: [one, one-client, one-client]
  budget: { down: none }
checks:
  - mutual-exclusion
  - lock-usable
  - fencing
  - tokens-unique
  - lock-freed: { within: 400ms }
  - lock-passed-on
  - stale-write-refused
  - progress: { within: 4s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
