schema: 1
name: an outage of all servers
about: >
  All servers are down for a second. Circuit breakers open, so that clients no longer send requests in vain. Soon after the
  servers are back, as many requests must succeed as before.
protocol: traffic/service
nodes: 3
options: { balancing: least-connections }
duration: 5s
recovery: 6s
core: all
network: { latency: { dist: lognormal, median: 1ms, p99: 10ms, max: 50ms } }
workload: { type: work, clients: 30, rate: 200, keys: 10 }
faults:
  - { at: 3s, kill: { targets: [n1] }, restartAfter: 1s }
  - { at: 3s, kill: { targets: [n2] }, restartAfter: 1s }
  - { at: 3s, kill: { targets: [n3] }, restartAfter: 1s }
checks:
  - goodput-recovers: { baseline: 3s, within: 2s, share: 80% }
  - progress: { within: 2s }
atLeast: { operations: 500, overlapping: 30%, faults: 3 }
