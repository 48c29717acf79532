schema: 1
name: an overload that ends
about: >
  All servers stop for a second, while requests pile up. The servers do not know which clients have given up, so they also
  work on requests that nobody waits for. Once the backlog is gone, as many requests must succeed as before.
protocol: traffic/service
nodes: 3
options: { waitingMax: 10000, deadlines: false, attempts: 10, breakerFailures: 0, unhealthyAfter: 0 }
duration: 5s
recovery: 8s
core: all
network: { latency: { dist: lognormal, median: 1ms, p99: 10ms, max: 50ms } }
workload: { type: work, clients: 100, rate: 200, keys: 10 }
faults:
  - { at: 3s, for: 1s, pause: { targets: [n1] } }
  - { at: 3s, for: 1s, pause: { targets: [n2] } }
  - { at: 3s, for: 1s, pause: { targets: [n3] } }
checks:
  - goodput-recovers: { baseline: 3s, within: 4s, share: 80% }
atLeast: { operations: 500, overlapping: 30%, faults: 3 }
