schema: 1
name: critical sections of one machine
about: >
  Many tasks of one machine each need several keys at once, which they name in any order, and functions that they call
  lock the keys again. The machine is paused, slow, or crashes now and then. Only one task at a time may be in a
  critical section of a key, tasks get a key in the order of their requests, and none may wait forever.
protocol: locks/local
options: { ttl: 150ms, acquireTimeout: 12s, callTimeout: 2s }
duration: 8s
recovery: 7s
core: all
network:
  latency: { dist: lognormal, median: 1ms, p99: 10ms, max: 100ms }
workload: { type: sections, clients: 8, rate: 80, keys: 4, takes: 8ms, together: 3 }
nemesis:
  faults: [{ kind: pause, weight: 3 }, slow, kill]
  every: { dist: exponential, mean: 600ms }
  lasts: { dist: exponential, mean: 200ms, min: 20ms, max: 1s }
  targets: [one, one-client]
  budget: { down: none }
vary:
  options.acquireTimeout: [50ms]
  workload.takes: [20ms]
checks:
  - sections-exclusive
  - no-overtaking
  - line-formed
  - lock-renewed
  - section-stopped
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
