schema: 1
name: three replicas on five servers
about: >
  Each key is on three of five servers. Their clocks differ, and their disks are slow at times, so one replica may
  have a write long before the next one. Servers are partitioned in every way, crash, restart, and are paused or slow.
  Each key must be a linearizable register.
protocol: replication/leaderless
nodes: 5
options: { readRepair: false, callTimeout: 100ms, attemptTimeout: 250ms, compactionRecords: 10 }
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
  faults: [{ kind: partition, weight: 4 }, { kind: kill, weight: 3 }, packet, pause, slow, clock]
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: exponential, mean: 500ms, min: 20ms, max: 3s }
  targets: [one, minority, ring]
  storage: [keep, lose-unsynced, lose-unsynced, torn]
checks:
  - linearizable
  - stored-never-goes-back
  - hints-delivered
  - read-written-back
  - hint-handed-over
  - progress: { within: 2s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
seeds: [123] # a hint is delivered while an older one is added
