schema: 1
name: random combinations of faults
about: >
  Each seed uses a random selection of all kinds of faults, with random frequency and duration. Then a random majority
  is healed while all other faults continue, and the cluster must recover.
protocol: raft
nodes: 5
spares: 2
options: { attemptTimeout: 100ms, snapshotEntries: 5 }
duration: 12s
recovery: 5500ms
network:
  loss: 0.5%
clocks: { skew: 100ms, drift: 500ppm }
buggify: true
workload: { type: kv, rate: 60, keys: 2 }
nemesis:
  faults:
    - partition
    - packet
    - hold
    - bandwidth
    - { kind: kill, weight: 2 }
    - restart
    - pause
    - slow
    - clock
    - disk
    - members
  every: { dist: exponential, mean: 500ms }
  lasts: { dist: exponential, mean: 800ms, min: 20ms }
  targets: [one, minority, leader, primaries, ring, one-client]
  budget: { damage: recoverable }
  swarm: true
vary:
  nodes: [3, 4]
  options.electionTimeout: [60ms]
  options.snapshotEntries: [1, 1000]
  # Clients must wait longer than a leader needs whose links are slow. It is only replaced when they are very slow.
  options.requestTimeout: [1s]
  options.sessionsMax: [6]
  workload.writesUntil: [6s]
checks:
  - election-safety
  - one-vote
  - leader-append-only
  - log-matching
  - entries-stay
  - leader-completeness
  - state-machine-safety
  - replies-current
  - reads-confirmed
  - linearizable
  - leader-replaced
  - snapshot-installed
  - followers-catch-up: { within: 2s }
  - progress: { within: 5s }
atLeast: { operations: 50, faults: 1 }
seeds: [266+events, 288+events] # the leader does not belong to the healed majority, and its links stay slow
