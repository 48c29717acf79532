schema: 1
name: a slow disk
about: >
  A write takes longer than the server waits. It reports a failure, and the write succeeds afterwards.
protocol: zoo/impatient
nodes: 1
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
disk: { read: 200us, write: 200us, sync: 2ms }
workload: { type: kv, clients: 4, rate: 80, keys: 3 }
faults:
  - { every: 2s, for: 1s, disk: { targets: all, slow: { dist: exponential, mean: 40ms } } }
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
