schema: 1
name: invalidation by writers
about: >
  The store has no change feed: a cache that has written a key informs the other caches that hold it. Replies are
  late, calls time out and are repeated at another cache, and caches and the store crash during a write, but
  messages between caches are not lost. No client sees a key go back to an older value, and finally the caches
  contain what the store contains.
protocol: caching
nodes: { cache: 4, store: 1 }
options: { strategy: write-through, invalidation: writers, copies: 2, ttl: 60s, size: 100, storeTimeout: 60ms, attemptTimeout: 80ms, requestTimeout: 4s }
duration: 5s
recovery: 3s
core: all
# Only the guarantee of freshness depends on the rate of clocks, and these checks do not.
assumes: { maxDrift: 200000ppm }
network:
  latency: { dist: lognormal, median: 8ms, p99: 60ms, max: 400ms }
  duplicate: 2%
disk: { sync: { dist: lognormal, median: 3ms, p99: 30ms } }
workload: { type: cache, clients: 8, rate: 200, keys: 5, gets: 3, puts: 2, skewed: false, stopAfter: 5500ms }
nemesis:
  faults: [pause, { kind: kill, weight: 2 }, { kind: hold, weight: 2 }, slow, clock, disk]
  every: { dist: exponential, mean: 300ms }
  lasts: { dist: exponential, mean: 250ms, min: 10ms, max: 1s }
  targets: [one, one, [s1]]
  storage: [keep, lose-unsynced, torn]
  budget: { down: none, damage: none }
checks:
  - cache-coherent: { settle: 0s }
  - read-your-writes
  - monotonic-reads
  - cache-hit
  - progress: { within: 2500ms }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
