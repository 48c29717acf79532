schema: 1
name: a disk that ignores syncs
about: >
  Syncs succeed without making anything durable, and then the power fails.
protocol: zoo/one-copy
nodes: 1
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 80, keys: 3 }
faults:
  - { every: 2s, for: 1s, disk: { targets: all, lie: true } }
  - { every: 1s, kill: { targets: all, storage: lose-all }, restartAfter: 50ms }
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
