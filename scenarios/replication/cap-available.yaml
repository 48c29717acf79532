schema: 1
name: available during partitions
about: >
  Every server of an available store goes on alone when it is cut off. Clients may read old data, but once partitions are over and
  writing has stopped, all reads of a key return the same value.
protocol: replication/cap
options: { strategy: ap }
duration: 5s
recovery: 4s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 20ms, max: 100ms }
  loss: 0.5%
  duplicate: 1%
clocks: { skew: 100ms, drift: 500ppm }
workload: { type: kv, clients: 4, rate: 50, keys: 2, cas: 0, writesUntil: 5s }
nemesis:
  faults: [{ kind: partition, weight: 4 }, { kind: kill, weight: 2 }, packet, hold, pause, slow, disk]
  every: { dist: exponential, mean: 500ms }
  lasts: { dist: exponential, mean: 700ms, min: 20ms }
  targets: [one, minority, ring]
  storage: [keep, lose-unsynced, torn]
  # One server acknowledges a write, so nothing could repair corruption.
  budget: { damage: none }
  swarm: true
vary:
  options.conflict: [first-write-wins]
  options.detection: [ping, gossip]
checks:
  - convergence: { settle: 2500ms }
  - partition-detected
  - partition-over
  - progress: { within: 3s }
atLeast: { operations: 50, faults: 1 }
