schema: 1
name: instances that crash while their renewals are late
about: >
  Instances of a service crash again and again, and stay down for longer than their registration lasts. Messages are
  held back, so that servers of the registry hear of an instance when it is gone. No client may call it then.
protocol: discovery/gossip
nodes: { node: 5, instance: 4 }
options:
  ttl: 500ms
  refreshInterval: 100ms
  checkInterval: 100ms
  interval: 60ms
  attemptTimeout: 60ms
  requestTimeout: 400ms
duration: 10s
recovery: 4s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 30ms, max: 300ms }
workload: { type: requests, clients: 6, rate: 200 }
nemesis:
  faults: [{ kind: kill, weight: 2 }, { kind: hold, weight: 2 }, partition]
  every: { dist: exponential, mean: 200ms }
  lasts: { dist: uniform, min: 400ms, max: 2s }
  targets: [[i1], [i2], [i3], [i4]]
  budget: { down: none }
checks:
  - dead-not-called: { within: 510ms }
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
