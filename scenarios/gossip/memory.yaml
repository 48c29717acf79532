schema: 1
name: copies in memory
about: >
  Machines keep their copies of the map in memory only, and restart within milliseconds again and again, so that messages meant for
  the previous incarnation reach the next one. A write that has not spread may be lost, but each machine must
  catch up from the others, and finally all copies must be equal.
protocol: gossip/map
nodes: 5
options: { durable: false, interval: 60ms, tombstoneLifetime: 500ms, exchangeTimeout: 200ms, rumours: 1, antiEntropy: 1 }
duration: 5s
recovery: 5s
core: all
network:
  latency: { dist: lognormal, median: 10ms, p99: 60ms, max: 300ms }
  loss: 2%
  duplicate: 2%
  reorder: 2%
workload: { type: entries, clients: 6, rate: 60, keys: 4, writesUntil: 6s }
nemesis:
  faults: [kill]
  every: { dist: exponential, mean: 40ms }
  lasts: { dist: exponential, mean: 8ms, max: 1s }
  targets: [one, minority]
  storage: [keep]
vary:
  options.mode: [push, pull]
  workload.writesUntil: [2s]
  nemesis.every: [{ dist: exponential, mean: 400ms }]
  options.tombstoneLifetime: [50ms]
  options.rumours: [0]
  options.fanout: [2]
  workload.keys: [6, 60]
checks:
  - clock-ahead
  - converges: { fields: entries.*.value, settle: 0s, lossy: true }
  - progress: { within: 3s }
atLeast: { operations: 100, faults: 3 }
