schema: 1
name: locks saved once a second
about: >
  A server saves its locks once a second, so a power failure loses the latest ones. Clients are paused for longer than
  their locks last. After a restart, the server grants nothing until every lock that it may have forgotten has
  expired, so leases must not overlap. It issues no fencing tokens, because it might issue one twice.
protocol: locks/single-node
nodes: { node: 1, resource: 1 }
options: { persistence: every-second, ttl: 200ms, ttlMax: 200ms, acquireTimeout: 2s, retryDelay: 20ms, callTimeout: 60ms }
duration: 15s
recovery: 8s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 30ms, max: 300ms }
  loss: 1%
  duplicate: 1%
clocks: { skew: 500ms, drift: 500ppm }
workload: { type: lock, ttlMax: 200ms, clients: 6, rate: 60, keys: 2, hold: 30ms, work: 40ms }
faults:
  - { every: { dist: exponential, mean: 2s }, for: 500ms, clock: { targets: [n1], offset: 5s } }
  - { every: { dist: exponential, mean: 2s }, for: 500ms, slow: { targets: one, cost: { dist: exponential, mean: 4ms } } }
nemesis:
  faults: [{ kind: pause, weight: 4 }, { kind: kill, weight: 2 }, partition, packet]
  every: { dist: exponential, mean: 250ms }
  lasts: { dist: exponential, mean: 500ms, min: 20ms, max: 2s }
  targets: [one, one-client, one-client]
  storage: [lose-unsynced, lose-all, torn]
  budget: { down: none }
vary:
  options.ttl: [80ms]
checks:
  - mutual-exclusion
  - lock-usable
  - lock-freed: { within: 400ms }
  - lock-passed-on
  - progress: { within: 4s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
