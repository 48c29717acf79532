schema: 1
name: a service that loses servers
about: >
  Servers crash, are paused, slow or cut off, for a few seconds. Clients avoid them, retry within their budget and send slow
  requests to a second server. Soon after the faults, as many requests must succeed as before.
protocol: traffic/service
nodes: 4
options: { hedgeAfter: 50ms, rateLimit: 100 }
duration: 7s
recovery: 6s
core: all
network:
  latency: { dist: lognormal, median: 1ms, p99: 10ms, max: 50ms }
  loss: 0.5%
  duplicate: 0.5%
workload: { type: work, clients: 30, rate: 150, keys: 10 }
nemesis:
  faults: [{ kind: kill, weight: 2 }, { kind: pause, weight: 3 }, slow, partition, packet, hold, restart, clock]
  every: { dist: exponential, mean: 500ms }
  lasts: { dist: exponential, mean: 500ms, min: 20ms }
  targets: [one, minority, [n1, n2, n3, n4]]
  budget: { down: none, damage: none }
  swarm: true
vary:
  options.balancing: [round-robin, weighted, consistent-hash]
checks:
  - available: { within: 500ms, share: 80%, during: fault-free }
  - progress: { within: 2s }
atLeast: { operations: 500, overlapping: 30%, faults: 3 }
