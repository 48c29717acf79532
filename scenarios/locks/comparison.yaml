schema: 1
name: one lock, six clients
about: >
  Six clients want the same lock, write to the resource that it guards, and release it, while servers and clients
  fail. skerry analyze compare runs it with several protocols: it fits all of them, and each has its usual number of servers.
protocol: locks/raft
options: { ttl: 800ms, ttlMax: 800ms, acquireTimeout: 3s, retryDelay: 20ms, callTimeout: 60ms }
duration: 10s
recovery: 6s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 10ms, max: 50ms }
workload: { type: lock, clients: 6, rate: 40, keys: 3, hold: 20ms, work: 60ms, writes: 2 }
nemesis:
  faults: [partition, kill, pause]
  every: { dist: exponential, mean: 150ms }
  lasts: { dist: uniform, min: 500ms, max: 2s }
  targets: [one, one-client, one-client]
  budget: { down: none }
checks:
  - mutual-exclusion
  - lock-usable
  - fencing
  - progress: { within: 5s }
atLeast: { operations: 50, overlapping: 30%, faults: 3 }
