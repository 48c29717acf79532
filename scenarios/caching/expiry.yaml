schema: 1
name: caches without invalidation
about: >
  Caches do not learn about writes, so values may be stale for up to their time to live, but no longer: whatever
  happens to wall clocks, and however long a client takes to deliver a value that it has read. Clients that need
  newer values invalidate a pattern, and then read nothing that was overwritten before.
protocol: caching
nodes: { cache: 3, store: 1 }
options: { strategy: cache-aside, invalidation: none, ttl: 400ms, leaseTtl: 1s, requestTimeout: 1500ms, attemptTimeout: 200ms }
duration: 5s
recovery: 3s
core: all
network:
  latency: { dist: lognormal, median: 4ms, p99: 40ms, max: 300ms }
  loss: 1%
  duplicate: 1%
clocks: { skew: 200ms, drift: 200ppm }
workload: { type: cache, clients: 8, rate: 250, keys: 5, gets: 60, puts: 12, deletes: 2, invalidations: 1 }
faults:
  - { every: { dist: exponential, mean: 800ms }, for: 400ms, clock: { targets: [n1, n2, n3], offset: -2s } }
  - { every: { dist: exponential, mean: 600ms }, for: 400ms, packet: { targets: [c1, c2, c3], delay: { dist: exponential, mean: 60ms } } }
nemesis:
  faults: [{ kind: pause, weight: 2 }, kill, partition, packet]
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: exponential, mean: 200ms, min: 10ms, max: 800ms }
  targets: [one, one-client, one-client]
  budget: { down: none, damage: none }
checks:
  - fresh-as-promised
  - fresh-after-invalidation
  - entry-expired
  - progress: { within: 2s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
