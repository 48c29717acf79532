schema: 1
name: a rolling restart
about: >
  Servers restart one after another, each when the previous one is up again. Because they keep all data in memory, the
  cluster loses everything.
protocol: zoo/memory-quorum
nodes: 3
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 80, keys: 30, cas: 0 }
faults:
  - { at: 3s, restart: { targets: all, how: stop, down: 100ms, gap: 100ms, cycles: 4 } }
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
