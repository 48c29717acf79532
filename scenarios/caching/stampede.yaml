schema: 1
name: thundering herds
about: >
  A few hot keys are overwritten and expire all the time, and the store is slow, so many clients miss at once. Each
  cache loads a key once, and all clients wait for that load. If a cache is down, its clients ask the store.
protocol: caching
nodes: { cache: 3, store: 1 }
options: { strategy: read-through, invalidation: feed, ttl: 200ms, size: 100, storeTimeout: 150ms, requestTimeout: 1s }
recovery: 2s
core: all
network:
  latency: { dist: lognormal, median: 4ms, p99: 40ms, max: 300ms }
  loss: 1%
  duplicate: 1%
disk: { sync: { dist: lognormal, median: 5ms, p99: 40ms } }
workload: { type: cache, clients: 12, rate: 300, keys: 4, gets: 9, puts: 1 }
nemesis:
  faults: [pause, { kind: kill, weight: 2 }, partition, packet, slow, clock, disk]
  targets: [one, [s1], one-client]
  budget: { down: none, damage: none }
checks:
  - single-flight
  - fresh-as-promised
  - feed-durable
  - feed-applied
  - read-your-writes
  - monotonic-reads
  - cache-hit
  - entry-expired
  - progress: { within: 1500ms }
atLeast: { operations: 20, overlapping: 30%, faults: 3 }
