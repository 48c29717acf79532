schema: 1
name: a failed sync
about: >
  A sync fails and the next one succeeds, but the data of the first is still not durable. A power failure loses it.
protocol: zoo/retries-sync
nodes: 1
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 80, keys: 3 }
faults:
  - { every: 2s, for: 1s, disk: { targets: all, io-error: { odds: 30%, on: sync } } }
  - { every: 1s, kill: { targets: all, storage: lose-all }, restartAfter: 50ms }
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
