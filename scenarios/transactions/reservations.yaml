schema: 1
name: reservations that expire
about: >
  The coordinator and the participants crash and restart all the time and are cut off from each other, and requests
  arrive late, twice or not at all. Reservations must end, and every transfer must be confirmed or cancelled at both
  accounts, or reported.
protocol: transactions/tcc
options: { accounts: 6, reservationTtl: 1s, outcomesKept: 20, compactionRecords: 30 }
duration: 12s
recovery: 6s
core: all
network:
  latency: { dist: lognormal, median: 8ms, p99: 300ms, max: 1s }
  loss: 1%
  duplicate: 5%
disk: { sync: { dist: lognormal, median: 5ms, p99: 40ms } }
workload: { type: transfer, clients: 6, rate: 60, stopAfter: 16s }
nemesis:
  faults:
    - { kind: kill, weight: 4 }
    - partition
    - pause
    - packet
    - hold
    - slow
    - clock
  every: { dist: exponential, mean: 300ms }
  lasts: { dist: exponential, mean: 300ms, max: 3s }
  targets: [one, minority, [t1]]
  budget: { down: none }
  swarm: true
checks:
  - in-doubt: { within: 2500ms }
  - cancelled-for-good
  - transactions-whole
  - nothing-reserved
  - confirmed-once
  - log-rewritten
  - promises-kept
  - progress: { within: 4s }
atLeast: { operations: 50, overlapping: 30%, faults: 3 }
