schema: 1
name: the store behind the caches
about: >
  Clients use the store directly, while it crashes, loses power, and has disk errors and a full disk. It stays
  linearizable and loses no acknowledged write.
protocol: caching
nodes: { cache: 1, store: 1 }
options: { storeTimeout: 150ms, requestTimeout: 1s }
recovery: 3s
core: all
network:
  loss: 2%
disk: { sync: { dist: lognormal, median: 5ms, p99: 40ms } }
workload: { type: few-values, clients: 6, rate: 150 }
nemesis:
  faults: [{ kind: kill, weight: 3 }, { kind: disk, weight: 2 }, packet, pause, hold]
  targets: [[s1]]
  storage: [keep, lose-unsynced, torn]
  # The store has the only copy of its data, so nothing could repair corruption.
  budget: { down: none, damage: none }
checks: [linearizable, progress: { within: 2500ms }]
atLeast: { operations: 20, overlapping: 30%, faults: 3, roles: [store] }
