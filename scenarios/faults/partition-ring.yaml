schema: 1
name: overlapping majorities
about: >
  Every server can reach a majority, but not all of them hear the same primary.
protocol: zoo/heartbeat-primary
nodes: 5
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 5, rate: 60, keys: 2, deletes: 0 }
nemesis:
  faults: [{ kind: partition, variants: [ring] }]
  every: { dist: exponential, mean: 2s }
  lasts: { dist: uniform, min: 500ms, max: 2s }
  targets: [one, minority, leader]
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
