schema: 1
name: a long pause
about: >
  A cache is paused in the middle of a write for longer than its lease lasts, and does not notice.
protocol: zoo/lease-cache
nodes: 3
duration: 30s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 6, rate: 80, keys: 3, gets: 12, puts: 2, cas: 0, deletes: 0 }
nemesis:
  faults: [pause]
  every: { dist: uniform, min: 3s, max: 6s }
  lasts: { dist: uniform, min: 2s, max: 3s }
  targets: [[n2], [n3]]
checks: [linearizable]
seeds: [8]
expect: { verdict: failed, by: linearizable, within: 500 }
