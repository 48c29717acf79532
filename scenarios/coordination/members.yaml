schema: 1
name: a coordination service whose servers change
about: >
  An operator adds, removes and replaces servers, often the leader, while clients change keys in transactions, watch all of them, and open
  sessions. No watch may miss a change, and no session may end while its client relies on it.
protocol: coordination
nodes: 3
spares: 2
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
  duplicate: 1%
clocks: { skew: 500ms, drift: 500ppm }
buggify: true
workload: { type: coordinate, clients: 5, rate: 80, keys: 3, sessionTtl: 400ms }
faults:
  - { every: { dist: exponential, mean: 600ms }, for: 500ms, clock: { targets: all, offset: 5s } }
  - { every: 800ms, members: { replace: leader } }
nemesis:
  faults:
    - members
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
  targets: [one, minority, leader, one-client]
  budget: { damage: none }
  swarm: true
checks:
  - same-members
  - watch-complete
  - transactions-linearizable
  - session-lasts
  - session-ends: { within: 2s }
  - session-keys-deleted
  - election-safety
  - state-machine-safety
  - leader-replaced
  - members-changed
  - session-outlived
  - progress: { within: 3s }
atLeast: { operations: 50, overlapping: 30%, faults: 3 }
