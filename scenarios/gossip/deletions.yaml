schema: 1
name: deletions during partitions and crashes
about: >
  Machines are partitioned, paused, and down for longer than the lifetime of a tombstone. Disks are slow, full and
  fail. Messages are lost, duplicated and late. Deleted entries must not reappear, and finally all copies must be
  equal.
protocol: gossip/map
nodes: 5
options: { interval: 60ms, tombstoneLifetime: 500ms, exchangeTimeout: 200ms, rumours: 2, antiEntropy: 2, compactionRecords: 60 }
duration: 8s
recovery: 5s
core: all
network:
  latency: { dist: lognormal, median: 4ms, p99: 40ms, max: 300ms }
  loss: 2%
  duplicate: 2%
  reorder: 2%
workload: { type: entries, clients: 8, rate: 100, keys: 6, writesUntil: 9s }
nemesis:
  faults:
    - { kind: kill, weight: 3 }
    - { kind: partition, weight: 3 }
    - disk
    - pause
    - packet
    - hold
    - slow
    - restart
    - clock
  every: { dist: exponential, mean: 500ms }
  lasts: { dist: uniform, min: 200ms, max: 2s }
  targets: [one, minority]
  storage: [keep, lose-unsynced, lose-unsynced, torn]
  swarm: true
vary:
  nodes: [3, 8]
  options.interval: [10ms]
  options.tombstoneLifetime: [0ms, 50ms]
  options.compactionRecords: [10]
  options.fanout: [3]
  options.rumours: [0]
  network.latency: [{ dist: lognormal, median: 5ms, p99: 250ms, max: 1s }]
  network.duplicate: [20%]
  network.partitions: [send]
  disk.sync: [{ dist: lognormal, median: 10ms, p99: 60ms }, { dist: lognormal, median: 50ms, p99: 400ms }]
  workload.keys: [1, 20]
checks:
  - deleted-stays-deleted
  - never-decreases: entries.*.version
  - clock-ahead
  - writes-stored
  - converges: { fields: entries.*.value, settle: 0s }
  - convergence: { settle: 2500ms }
  - tombstone-forgotten
  - log-rewritten
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
seeds: [300023+priorities] # a sync that its low priority once delayed far into the recovery phase
