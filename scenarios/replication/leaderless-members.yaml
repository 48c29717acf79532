schema: 1
name: replicas that are replaced
about: >
  An operator adds, removes and replaces servers, together with a random selection of all other faults. While a key moves, operations need
  quorums of its old and its new replicas, and it must stay a linearizable register.
protocol: replication/leaderless
nodes: 6
spares: 2
options: { callTimeout: 60ms, attemptTimeout: 200ms, requestTimeout: 1s, antiEntropyInterval: 1s, compactionRecords: 60 }
duration: 6s
recovery: 5s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 20ms, max: 200ms }
  loss: 1%
  duplicate: 1%
clocks: { skew: 300ms, drift: 500ppm }
workload: { type: kv, clients: 15, rate: 100, gets: 5, cas: 0, writesUntil: 6s }
nemesis:
  faults:
    - { kind: members, weight: 5 }
    - { kind: partition, weight: 3 }
    - packet
    - hold
    - { kind: kill, weight: 2 }
    - restart
    - pause
    - slow
    - clock
  every: { dist: exponential, mean: 150ms }
  lasts: { dist: exponential, mean: 1s, min: 20ms }
  targets: [one, minority]
  budget: { damage: recoverable }
vary:
  nodes: [4]
  options.antiEntropyInterval: [300ms]
checks:
  - linearizable
  - values-kept
  - majorities-store
  - takeover-complete
  - answers-current
  - replicas-agree
  - replica-replaced
  - changes-confirmed
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 20%, faults: 3 }
seeds: [100006] # a replica misses several changes of other ranges, and goes on acknowledging writes
