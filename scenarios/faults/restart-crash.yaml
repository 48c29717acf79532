schema: 1
name: a crash loop
about: >
  Two servers crash repeatedly, one after the other.
protocol: zoo/memory-quorum
nodes: 3
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 80, keys: 30, cas: 0 }
faults:
  - { at: 3s, restart: { targets: [n1, n2], how: crash, down: 100ms, gap: 50ms, cycles: 10 } }
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
