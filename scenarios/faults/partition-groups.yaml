schema: 1
name: several groups
about: >
  The second group declares the primary dead and continues with its own.
protocol: zoo/heartbeat-primary
nodes: 5
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 5, rate: 60, keys: 2, deletes: 0 }
faults:
  - { every: { dist: exponential, mean: 3s }, for: 1500ms, partition: { groups: [[n1, n2, c1, c2], [n3, n4, n5, c3, c4, c5]] } }
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
