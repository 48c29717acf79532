schema: 1
name: shards that move during random combinations of faults
about: >
  Clients read and write keys of several Raft groups, one or two at a time, and move shards from group to group. Meanwhile, machines
  crash or pause, links lose packets or are cut, and disks fail. Every operation must appear to happen at one moment.
protocol: shards
nodes: 3
options:
  shards: 3
  electionTimeout: 120ms
  heartbeatInterval: 40ms
  attemptTimeout: 80ms
  groupTimeout: 120ms
  lockTimeout: 50ms
  requestTimeout: 1s
  snapshotEntries: 20
duration: 5s
recovery: 4s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 20ms, max: 200ms }
  loss: 1%
  duplicate: 1%
clocks: { skew: 100ms, drift: 500ppm }
buggify: true
workload: { type: moving-shards, clients: 5, rate: 80, moves: 5 }
nemesis:
  faults:
    - partition
    - packet
    - hold
    - { kind: kill, weight: 3 }
    - { kind: pause, weight: 2 }
    - slow
    - restart
    - disk
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: exponential, mean: 500ms, min: 20ms }
  targets: [one, minority, one-client]
  budget: { damage: none }
  swarm: true
vary:
  workload.rate: [250]
checks:
  - transactions-linearizable
  - shard-moved
  - progress: { within: 3s }
atLeast: { operations: 50, overlapping: 30%, faults: 3 }
