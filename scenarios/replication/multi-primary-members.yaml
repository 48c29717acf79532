schema: 1
name: primaries that are replaced
about: >
  An operator adds, removes and replaces primaries, together with a random selection of all other faults. A server may be removed while it is
  down or cut off, with writes that no other server has. Once it is back, every acknowledged update must be everywhere.
protocol: replication/multi-primary
nodes: 3
spares: 2
options: { exchangeInterval: 200ms, exchangeTimeout: 200ms, compactionRecords: 60 }
duration: 6s
recovery: 5s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 30ms, max: 200ms }
  loss: 1%
  duplicate: 2%
clocks: { skew: 200ms, drift: 500ppm }
workload: { type: objects, clients: 5, rate: 60, keys: 2, writesUntil: 6s }
nemesis:
  faults:
    - members
    - { kind: partition, weight: 5 }
    - { kind: kill, weight: 3 }
    - packet
    - hold
    - restart
    - pause
    - slow
    - clock
    - disk
  every: { dist: exponential, mean: 300ms }
  lasts: { dist: exponential, mean: 800ms, min: 20ms, max: 3s }
  targets: [one, minority, ring]
  storage: [keep, lose-unsynced, lose-unsynced, torn]
  # One server acknowledges a write, so nothing could repair corruption.
  budget: { damage: none }
  swarm: true
checks:
  - updates-kept: { settle: 2s }
  - agrees: content per received
  - replicas-agree
  - members-replaced
  - changes-confirmed
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
