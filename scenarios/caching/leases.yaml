schema: 1
name: stale sets
about: >
  Clients that load a missing value are paused, overloaded or disconnected before they deliver it to the cache, and
  others write a newer value in the meantime. Caches crash and start empty. They follow the change feed of the
  store, and finally contain what the store contains.
protocol: caching
nodes: { cache: 3, store: 1 }
options: { strategy: cache-aside, invalidation: feed, ttl: 60s, size: 100, feedInterval: 50ms, leaseTtl: 600ms, storeTimeout: 300ms, attemptTimeout: 300ms, requestTimeout: 1500ms }
duration: 5s
recovery: 3s
core: all
# Only the guarantee of freshness depends on the rate of clocks, and these checks do not.
assumes: { maxDrift: 200000ppm }
network:
  latency: { dist: lognormal, median: 20ms, p99: 300ms, max: 600ms }
  loss: 1%
  duplicate: 1%
workload: { type: cache, clients: 16, rate: 200, keys: 10, gets: 5, puts: 3, skewed: false, stopAfter: 5500ms }
nemesis:
  faults: [{ kind: pause, weight: 2 }, { kind: kill, weight: 2 }, partition, packet, slow, clock, disk]
  every: { dist: exponential, mean: 250ms }
  lasts: { dist: exponential, mean: 200ms, min: 10ms, max: 1s }
  targets: [one, one-client, one-client]
  storage: [keep, lose-unsynced, torn]
  budget: { down: none, damage: none }
checks:
  - cache-coherent: { settle: 0s }
  - feed-durable
  - feed-applied
  - single-flight
  - read-your-writes
  - monotonic-reads
  - cache-hit
  - stale-fill-refused
  - progress: { within: 2s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
