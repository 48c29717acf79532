schema: 1
name: hybrid clocks on wrong wall clocks
about: >
  Wall clocks jump, drift and stop, while machines crash and restart. Timestamps must respect causality, never go back,
  and stay close to the real time on every machine whose wall clock does.
protocol: clocks/hybrid
nodes: 5
duration: 12s
recovery: 4s
network:
  latency: { dist: lognormal, median: 2ms, p99: 30ms, max: 200ms }
  loss: 1%
  duplicate: 1%
  reorder: 2%
clocks: { skew: 50ms, drift: 100ppm }
workload: { type: stamps, clients: 6, rate: 200 }
nemesis:
  faults: [{ kind: clock, weight: 3 }, { kind: kill, weight: 2 }, partition, packet, pause]
  every: { dist: exponential, mean: 600ms }
  lasts: { dist: uniform, min: 200ms, max: 2s }
  targets: [one, minority]
checks:
  - hybrid-clock-sound
  - clock-condition
  - clock-resumed
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
