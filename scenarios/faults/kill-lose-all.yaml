schema: 1
name: a power failure that loses all unsynced data
about: >
  The server acknowledges writes without a sync, and a power failure loses all of them.
protocol: zoo/no-sync
nodes: 1
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 80, keys: 3 }
nemesis:
  faults: [kill]
  every: { dist: exponential, mean: 700ms }
  lasts: { dist: exponential, mean: 100ms }
  targets: [one]
  budget: { down: none, damage: any }
  storage: [lose-all]
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
