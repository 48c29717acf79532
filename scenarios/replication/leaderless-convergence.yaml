schema: 1
name: one reply is enough
about: >
  Reads and writes complete after one reply, and wall clocks that differ and jump decide which write is the last.
  Servers are cut off, crash and lose messages, and no server keeps hints for others. Once writes have stopped, read
  repair and anti-entropy must make all replicas equal.
protocol: replication/leaderless
nodes: 5
options: { readLevel: one, writeLevel: one, timestamps: wall-clock, writeBack: false, hintedHandoff: false, antiEntropyInterval: 500ms, compactionRecords: 60 }
duration: 5s
recovery: 5s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 20ms, max: 200ms }
  loss: 2%
clocks: { skew: 200ms, drift: 500ppm }
workload: { type: kv, clients: 6, rate: 50, keys: 2, cas: 0, deletes: 1, writesUntil: 5s }
nemesis:
  faults: [{ kind: partition, weight: 3 }, { kind: kill, weight: 3 }, packet, pause, clock, disk]
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: exponential, mean: 700ms, min: 20ms, max: 3s }
  targets: [one, minority, ring]
  storage: [keep, lose-unsynced, lose-unsynced, torn]
  budget: { damage: none } # a server with damaged data does not start, and the level all needs every replica
vary:
  options.replicas: [5]
  options.regions: [2]
  options.readLevel: [quorum, all, local-quorum, each-quorum]
  options.writeLevel: [quorum, all, local-quorum, each-quorum]
  options.hintedHandoff: [true]
  options.sloppyQuorum: [true]
  options.timestamps: [logical]
  options.compactionRecords: [10]
checks:
  - convergence: { settle: 3s }
  - stored-never-goes-back
  - hints-delivered
  - replicas-agree
  - read-repaired
  - replicas-exchanged
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
