schema: 1
name: delayed heartbeats
about: >
  The heartbeats of the primary are held back by the network, and the other servers declare it dead.
protocol: zoo/heartbeat-primary
nodes: 5
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 5, rate: 60, keys: 2, deletes: 0 }
nemesis:
  faults: [hold]
  every: { dist: exponential, mean: 2s }
  lasts: { dist: uniform, min: 500ms, max: 2s }
  targets: [one, minority, leader]
checks: [linearizable]
seeds: [2]
expect: { verdict: failed, by: linearizable }
