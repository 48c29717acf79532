schema: 1
name: slow links delay heartbeats
about: >
  The heartbeats of the primary queue up on a slow link, and the other servers declare it dead.
protocol: zoo/heartbeat-primary
nodes: 5
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 5, rate: 250, keys: 80, gets: 4, puts: 4, cas: 0, deletes: 0 }
nemesis:
  faults: [bandwidth]
  every: { dist: exponential, mean: 2s }
  lasts: { dist: uniform, min: 500ms, max: 2s }
  targets: [one, minority, leader]
checks: [linearizable]
seeds: [9]
expect: { verdict: failed, by: linearizable }
