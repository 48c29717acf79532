schema: 1
name: a coordination service with random combinations of faults
about: >
  Each seed injects a random selection of all kinds of faults, with random frequency and duration, into a coordination service
  and its clients. Clients change keys in transactions, watch all of them, and open sessions. No watch may miss a change,
  whichever server leads, and no session may end while its client relies on it.
protocol: coordination
nodes: 3
options:
  electionTimeout: 120ms
  heartbeatInterval: 40ms
  attemptTimeout: 80ms
  requestTimeout: 400ms
  snapshotEntries: 20
  historyMax: 300
  driftPpm: 100000
duration: 4s
recovery: 3500ms
network:
  latency: { dist: lognormal, median: 2ms, p99: 20ms, max: 200ms }
  loss: 1%
clocks: { skew: 500ms, drift: 500ppm }
buggify: true
workload: { type: coordinate, clients: 5, rate: 80, keys: 3, sessionTtl: 400ms }
faults:
  - { every: { dist: exponential, mean: 600ms }, for: 500ms, clock: { targets: all, offset: 5s } }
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
  targets: [one, majority, leader, one-client]
  budget: { down: none, damage: none }
  swarm: true
vary:
  options.snapshotEntries: [5, 1000]
  options.historyMax: [10]
checks:
  - watch-complete
  - transactions-linearizable
  - session-lasts
  - session-ends: { within: 2s }
  - session-keys-deleted
  - election-safety
  - state-machine-safety
  - leader-replaced
  - session-outlived
  - progress: { within: 3s }
atLeast: { operations: 50, overlapping: 30%, faults: 3 }
