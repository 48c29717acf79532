schema: 1
name: a watch of a service that falls behind
about: >
  The store no longer had the changes that a client was waiting for, and the client did not catch that error. (Found as seed 9 of
  discovery/coordination.)
protocol: discovery/coordination
nodes: { node: 1, instance: 3 }
options:
  ttl: 600ms
  refreshInterval: 150ms
  checkInterval: 150ms
  attemptTimeout: 80ms
  requestTimeout: 400ms
  electionTimeout: 120ms
  heartbeatInterval: 40ms
  historyMax: 1
duration: 1s
recovery: 0s
network:
  latency: { dist: lognormal, median: 2ms, p99: 20ms, max: 200ms }
workload: { type: requests, clients: 5, rate: 100 }
faults: []
checks:
  - dead-not-called: { within: 900ms }
atLeast: { operations: 10 }
seeds: [1, 2, 3]
