schema: 1
name: elections with random combinations of faults
about: >
  Each seed injects a random selection of all kinds of faults, with random frequency and duration, into servers that
  elect a leader. No term may have two leaders, and finally there must be one again.
protocol: election
options: { electionTimeout: 100ms, heartbeatInterval: 30ms, attemptTimeout: 80ms, requestTimeout: 400ms }
duration: 10s
recovery: 4s
core: all
network:
  loss: 1%
clocks: { skew: 500ms, drift: 500ppm }
workload: { type: leader, clients: 5, rate: 100 }
nemesis:
  faults: [{ kind: partition, weight: 2 }, { kind: kill, weight: 2 }, pause, packet, hold, slow, restart, disk, clock]
  every: { dist: exponential, mean: 350ms }
  lasts: { dist: exponential, mean: 500ms, min: 20ms }
  targets: [one, minority, leader]
  budget: { damage: none }
  swarm: true
checks:
  - election-safety
  - one-vote
  - agrees: leader per term
  - votes-count
  - leader-lasts
  - leader-replaced
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
