schema: 1
name: Redlock on servers that forget
about: >
  Five servers that store nothing on disk restart all the time while their wall clocks jump, and clients are paused,
  killed and cut off. No two clients may hold a majority at the same time. Redlock has no fencing tokens, so writes
  to the resource are not checked.
protocol: locks/redlock
nodes: { node: 5, resource: 1 }
options: { ttl: 300ms, ttlMax: 300ms, acquireTimeout: 2s, retryDelay: 20ms, callTimeout: 60ms }
duration: 15s
recovery: 8s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 30ms, max: 300ms }
  loss: 1%
  duplicate: 1%
clocks: { skew: 500ms, drift: 500ppm }
workload: { type: lock, ttlMax: 300ms, clients: 6, rate: 60, keys: 2, hold: 50ms, work: 50ms }
faults:
  - { every: { dist: exponential, mean: 700ms }, for: 500ms, clock: { targets: one, offset: 1s } }
  - { every: { dist: exponential, mean: 2s }, for: 500ms, slow: { targets: one, cost: { dist: exponential, mean: 4ms } } }
nemesis:
  faults: [{ kind: kill, weight: 4 }, pause, partition, packet]
  every: { dist: exponential, mean: 250ms }
  lasts: { dist: exponential, mean: 120ms, min: 10ms, max: 2s }
  targets: [one, minority, one-client]
  budget: { down: none }
vary:
  options.ttl: [120ms]
checks:
  - mutual-exclusion
  - lock-usable
  - lock-passed-on
  - progress: { within: 4s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
