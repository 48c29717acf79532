schema: 1
name: write-through caches
about: >
  Caches write to the store and keep what they wrote. Two caches hold each key, and learn about each other's writes
  late or not at all. No client sees a key go back to an older value, and finally the caches contain what the store
  contains.
protocol: caching
nodes: { cache: 4, store: 1 }
options: { strategy: write-through, invalidation: feed, copies: 2, ttl: 60s, size: 2, feedInterval: 300ms, storeTimeout: 150ms, attemptTimeout: 200ms }
duration: 5s
recovery: 3s
core: all
# Only the guarantee of freshness depends on the rate of clocks, and these checks do not.
assumes: { maxDrift: 200000ppm }
network:
  latency: { dist: lognormal, median: 4ms, p99: 40ms, max: 300ms }
  loss: 2%
  duplicate: 2%
workload: { type: cache, clients: 8, rate: 200, keys: 6, gets: 3, puts: 2, stopAfter: 5500ms }
nemesis:
  faults: [pause, { kind: kill, weight: 2 }, { kind: partition, weight: 2 }, packet, slow, clock, disk]
  every: { dist: exponential, mean: 300ms }
  lasts: { dist: exponential, mean: 250ms, min: 10ms, max: 1s }
  targets: [one, minority, one-client]
  storage: [keep, lose-unsynced, torn]
  budget: { down: none, damage: none }
vary:
  options.size: [100]
checks:
  - cache-coherent: { settle: 0s }
  - feed-durable
  - feed-applied
  - monotonic-reads
  - cache-hit
  - entry-evicted
  - progress: { within: 2500ms }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
seeds: [4+events] # a restarted cache passes on a write before it follows the feed
