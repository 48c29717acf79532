schema: 1
name: counters, sets and maps with several primaries
about: >
  Clients change the same counters, sets and maps through different primaries, which are cut off, crash, lose power, and lose,
  duplicate and delay messages. Primaries that have received the same writes must have the same state. Once writing has stopped,
  every acknowledged update must be everywhere.
protocol: replication/multi-primary
options: { exchangeInterval: 200ms, exchangeTimeout: 200ms, compactionRecords: 60 }
duration: 5s
recovery: 4s
core: all
network:
  loss: 1%
clocks: { skew: 200ms, drift: 500ppm }
disk:
  sync: { dist: lognormal, median: 2ms, p99: 50ms, max: 200ms }
workload: { type: objects, clients: 6, rate: 60, writesUntil: 5s }
nemesis:
  faults:
    - { kind: partition, weight: 3 }
    - { kind: kill, weight: 4 }
    - packet
    - hold
    - bandwidth
    - restart
    - pause
    - slow
    - clock
    - disk
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: exponential, mean: 700ms, min: 20ms, max: 3s }
  targets: [one, minority, ring]
  storage: [keep, lose-unsynced, lose-unsynced, torn]
  # One server acknowledges a write, so nothing could repair corruption.
  budget: { damage: none }
  swarm: true
vary:
  options.send: [states]
  options.compactionRecords: [10]
  workload.rate: [400]
checks:
  - updates-kept: { settle: 2s }
  - agrees: content per received
  - replicas-agree
  - conflict-detected
  - primaries-exchanged
  - additions-summed
  - log-rewritten
  - progress: { within: 3s }
atLeast: { operations: 100, faults: 1 }
