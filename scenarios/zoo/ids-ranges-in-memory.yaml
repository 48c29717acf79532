schema: 1
name: numbers in ranges
about: >
  Workers reserve numbers from a counter. All of them crash, are paused, cut off and overloaded, and the counter loses what it
  had not synced. Ids must be unique.
protocol: zoo/ids-ranges-in-memory
nodes: { node: 3, counter: 1 }
options: { rangeSize: 5 }
duration: 8s
recovery: 4s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 20ms, max: 200ms }
  loss: 1%
  duplicate: 1%
workload: { type: ids, clients: 8, rate: 200 }
nemesis:
  faults: [{ kind: kill, weight: 4 }, partition, { kind: pause, weight: 2 }, packet, hold, slow, clock, disk, restart]
  every: { dist: exponential, mean: 250ms }
  lasts: { dist: exponential, mean: 300ms, min: 20ms, max: 1s }
  targets: [one, [a1], [a1], minority]
  storage: [lose-unsynced, lose-unsynced, torn, keep]
  budget: { down: none, damage: none }
  swarm: true
checks:
  - unique-ids
  - progress: { within: 2s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
seeds: [1]
expect: { verdict: failed, by: unique-ids }
