schema: 1
name: lease reads while clocks run at different speeds
about: >
  A leader answers reads alone during its lease. Clocks are as fast and as slow as the option driftPpm allows, and leaders are cut off together
  with some of their clients. These must not read old data while others already write at the next leader.
protocol: raft
nodes: 3
options: { reads: leased, driftPpm: 500000, attemptTimeout: 30ms }
recovery: 4s
core: all
clocks: { drift: 500000ppm }
workload: { type: kv, clients: 12, rate: 200, keys: 1, readers: 50, cas: 0 }
nemesis:
  faults: [{ kind: partition, weight: 4 }, pause, kill, packet]
  targets: [leader, one]
checks:
  - election-safety
  - lease-exclusive
  - linearizable
  - leader-replaced
  - progress: { within: 3s }
atLeast: { operations: 20, overlapping: 30%, faults: 1 }
