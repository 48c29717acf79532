schema: 1
name: tombstones that are dropped
about: >
  Keys are deleted again and again, and a tombstone is dropped after a while if all replicas have it. Replicas are
  cut off or down for longer than that, and return with their old data. Members are added and removed. Deleted values must not return.
protocol: replication/leaderless
nodes: 5
spares: 1
options: { tombstoneGrace: 500ms, requestTimeout: 150ms, callTimeout: 30ms, attemptTimeout: 70ms, readRepair: false, handoffInterval: 2s, antiEntropyInterval: 2s, compactionRecords: 40 }
duration: 6s
recovery: 3s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 12ms, max: 100ms }
  loss: 1%
  duplicate: 1%
clocks: { skew: 300ms, drift: 500ppm }
disk:
  sync: { dist: lognormal, median: 3ms, p99: 40ms, max: 60ms }
workload: { type: kv, clients: 12, rate: 140, gets: 10, puts: 3, cas: 0, deletes: 3 }
nemesis:
  faults: [{ kind: partition, weight: 3 }, { kind: kill, weight: 2 }, { kind: members, weight: 2 }]
  every: { dist: exponential, mean: 1s }
  lasts: { dist: uniform, min: 700ms, max: 2s }
  targets: [one, minority]
vary:
  network.loss: [4%]
checks:
  - linearizable
  - stored-never-goes-back
  - values-kept
  - majorities-store
  - takeover-complete
  - answers-current
  - deletion-forgotten
  - replicas-exchanged
  - progress: { within: 2s }
atLeast: { operations: 100, faults: 3 }
seeds: [49] # a server that is not a member coordinates a write, and keeps a hint for longer than the tombstone exists
