schema: 1
name: caches join and leave
about: >
  Caches join and leave while each seed injects some of the other faults. Keys change their owners, and clients and
  caches do not all know it at the same time. No client sees a key go back to an older value, and finally all caches
  contain what the store contains.
protocol: caching
nodes: { cache: 3, store: 1 }
spares: 2
options: { strategy: read-through, invalidation: feed, copies: 2, points: 16, ttl: 60s, viewInterval: 150ms, storeTimeout: 150ms, attemptTimeout: 200ms }
duration: 5s
recovery: 3s
core: all
# Only the guarantee of freshness depends on the rate of clocks, and these checks do not.
assumes: { maxDrift: 200000ppm }
network:
  latency: { dist: lognormal, median: 4ms, p99: 40ms, max: 300ms }
  loss: 1%
  duplicate: 1%
workload: { type: cache, clients: 8, rate: 200, keys: 6, gets: 60, puts: 20, invalidations: 1, stopAfter: 5500ms }
faults:
  - { every: { dist: exponential, mean: 400ms }, members: { add: one-spare } }
  - { every: { dist: exponential, mean: 500ms }, members: { remove: [n1] } }
  - { every: { dist: exponential, mean: 400ms }, members: { replace: [n2, n3, n4] } }
nemesis:
  faults: [partition, packet, hold, bandwidth, { kind: kill, weight: 2 }, restart, pause, slow, clock, disk]
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: exponential, mean: 300ms, min: 10ms, max: 1s }
  targets: [one, minority, [s1], one-client]
  storage: [keep, lose-unsynced, torn]
  # Caches store nothing on disk, and the store has the only copy of its data, so nothing could repair corruption.
  budget: { down: none, damage: none }
  swarm: true
vary:
  options.strategy: [cache-aside, write-through]
  options.sessionKeys: [1, 3]
  options.size: [1, 3]
  options.copies: [1, 3]
  options.ttl: [3s]
  network.latency: [{ dist: lognormal, median: 5ms, p99: 250ms, max: 1s }]
  network.duplicate: [20%]
  network.reorder: [{ odds: 10%, by: { dist: exponential, mean: 200ms } }]
  network.partitions: [send]
  disk.sync: [{ dist: lognormal, median: 10ms, p99: 60ms }]
  workload.keys: [20]
checks:
  - cache-coherent: { settle: 0s }
  - feed-durable
  - feed-applied
  - read-your-writes
  - monotonic-reads
  - cache-hit
  - progress: { within: 2500ms }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
