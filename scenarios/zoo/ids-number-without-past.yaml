schema: 1
name: leased worker numbers
about: >
  Workers crash, lose their disks, are paused, overloaded and cut off from the allocator, and clocks jump and drift.
  The same happens to the allocator, except that it keeps its disk. There are fewer numbers than workers, so numbers
  change hands. Ids must be unique, and no two workers may have the same number at the same time.
protocol: zoo/ids-number-without-past
nodes: { node: 5 }
options: { workerBits: 2, sequenceBits: 3, lease: 250ms, callTimeout: 60ms, reserve: 200, driftPpm: 20000 }
duration: 8s
recovery: 4s
core: all
network:
  latency: { dist: lognormal, median: 5ms, p99: 50ms, max: 300ms }
  loss: 1%
  duplicate: 1%
  reorder: 1%
clocks: { skew: 500ms, drift: 500ppm }
workload: { type: ids, clients: 8, rate: 200 }
faults:
  - { every: { dist: exponential, mean: 1s }, kill: { targets: [n1, n2], storage: wipe }, restartAfter: 50ms }
  - { every: { dist: exponential, mean: 1s }, for: 400ms, clock: { targets: one, offset: -2s } }
  - { every: { dist: exponential, mean: 1s }, for: 400ms, clock: { targets: one, offset: 500ms } }
  - { every: { dist: exponential, mean: 1s }, for: 400ms, clock: { targets: one, drift: 9000ppm } }
nemesis:
  faults:
    - { kind: kill, weight: 2 }
    - { kind: pause, weight: 3 }
    - { kind: hold, weight: 3 }
    - { kind: slow, weight: 2 }
    - partition
    - packet
    - disk
    - restart
  every: { dist: exponential, mean: 250ms }
  lasts: { dist: exponential, mean: 300ms, min: 20ms, max: 1s }
  targets: [one, minority, [a1]]
  storage: [keep, lose-unsynced, lose-unsynced, torn]
  budget: { down: none, damage: none }
  swarm: true
checks:
  - unique-ids
  - worker-number-exclusive
  - bound-kept
  - worker-number-passed-on
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 5 }
seeds: [1]
expect: { verdict: failed, by: unique-ids }
