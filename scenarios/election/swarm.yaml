schema: 1
name: elections with random combinations of faults
about: >
  Each seed injects a random selection of all kinds of faults, with random frequency and duration, into servers that
  elect a leader. No term may have two leaders, and finally there must be one again.
protocol: election
nodes: 5
options: { electionTimeout: 100ms, heartbeatInterval: 30ms, attemptTimeout: 80ms, requestTimeout: 400ms }
duration: 10s
recovery: 4s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 30ms, max: 300ms }
  loss: 1%
  duplicate: 1%
clocks: { skew: 500ms, drift: 500ppm }
workload: { type: leader, clients: 5, rate: 100 }
nemesis:
  faults: [{ kind: partition, weight: 2 }, { kind: kill, weight: 2 }, pause, packet, hold, slow, restart, disk, clock]
  every: { dist: exponential, mean: 350ms }
  lasts: { dist: exponential, mean: 500ms, min: 20ms }
  targets: [one, minority, leader]
  budget: { damage: none }
  swarm: true
vary:
  nodes: [3, 4]
  network.latency: [{ dist: lognormal, median: 5ms, p99: 250ms, max: 1s }]
  network.duplicate: [20%]
  network.partitions: [send]
  network.reorder: [{ odds: 10%, by: { dist: exponential, mean: 200ms } }]
  disk.sync: [{ dist: lognormal, median: 10ms, p99: 60ms }]
checks:
  - election-safety
  - one-vote
  - agrees: leader per term
  - votes-count
  - leader-lasts
  - leader-replaced
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
