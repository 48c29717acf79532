schema: 1
name: quorum registers with random combinations of faults
about: >
  Each seed injects a random selection of all kinds of faults, including disk faults, into five replicas without a
  leader. Because reads write back what they return, and timestamps come from a read, each key is a linearizable
  register (Attiya, Bar-Noy and Dolev 1995). Then a random majority is healed, and clients must be served again,
  whatever happens to the other servers.
protocol: replication/leaderless
nodes: 5
options: { replicas: 5, compactionRecords: 60, antiEntropyInterval: 1s, handoffInterval: 300ms }
duration: 6s
recovery: 4s
core: majority
network:
  loss: 0.5%
clocks: { skew: 200ms, drift: 500ppm }
buggify: true
workload: { type: kv, rate: 30, cas: 0 }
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
  every: { dist: exponential, mean: 500ms }
  lasts: { dist: exponential, mean: 800ms, min: 20ms }
  targets: [one, minority, ring, one-client]
  storage: [keep, lose-unsynced, lose-unsynced, torn]
  budget: { damage: recoverable }
  swarm: true
vary:
  options.compactionRecords: [10]
  options.readRepair: [false]
  options.callTimeout: [30ms]
checks:
  - quorums-intersect
  - linearizable
  - stored-never-goes-back
  - hints-delivered
  - read-written-back
  - hint-handed-over
  - replicas-exchanged
  - log-rewritten
  - progress: { within: 3s }
atLeast: { operations: 50, faults: 1 }
