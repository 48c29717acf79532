schema: 1
name: four to read, two to write
about: >
  Each key is on five servers. Reads need four of them and writes need two, so every read overlaps every write,
  although two writes may not overlap. Servers are cut off, crash, restart and lose messages. Each key must be a
  linearizable register.
protocol: replication/leaderless
nodes: 5
options: { replicas: 5, readReplicas: 4, writeReplicas: 2, readRepair: false, callTimeout: 100ms, attemptTimeout: 250ms, compactionRecords: 60 }
duration: 5s
recovery: 3s
core: all
network:
  latency: { dist: lognormal, median: 1ms, p99: 20ms, max: 200ms }
  loss: 1%
  duplicate: 1%
clocks: { skew: 300ms, drift: 500ppm }
disk:
  sync: { dist: lognormal, median: 4ms, p99: 200ms, max: 500ms }
workload: { type: kv, clients: 8, rate: 80, keys: 2, gets: 5, cas: 0 }
nemesis:
  faults: [{ kind: partition, weight: 2 }, { kind: kill, weight: 3 }, packet, pause, slow, clock]
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: exponential, mean: 400ms, min: 20ms, max: 2s }
  targets: [one, ring]
  storage: [keep, lose-unsynced, lose-unsynced, torn]
vary:
  options:
    - { replicas: 5, readReplicas: 2, writeReplicas: 4, readRepair: false, callTimeout: 100ms, attemptTimeout: 250ms, compactionRecords: 60 }
checks:
  - linearizable
  - stored-never-goes-back
  - hints-delivered
  - read-written-back
  - hint-handed-over
  - progress: { within: 2s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
seeds: [106+events] # a hint is delivered while an older one is added
