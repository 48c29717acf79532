schema: 1
name: a rare path in the program
about: >
  The server sometimes pauses between the comparison and the write of a compare-and-set.
protocol: zoo/slow-cas
nodes: 1
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 80, keys: 2 }
faults: []
buggify: true
checks: [linearizable]
seeds: [2]
expect: { verdict: failed, by: linearizable }
