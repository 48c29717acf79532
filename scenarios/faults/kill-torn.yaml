schema: 1
name: writes that survive out of order
about: >
  A server writes data and then a header that points to it, with a single sync. After a power failure, only the header
  has survived, so it points to old data.
protocol: zoo/ordered-writes
nodes: 1
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
disk: { read: 200us, write: 200us, sync: 20ms }
workload: { type: kv, clients: 4, rate: 80, keys: 3 }
nemesis:
  faults: [kill]
  every: { dist: exponential, mean: 700ms }
  lasts: { dist: exponential, mean: 100ms }
  targets: [one]
  budget: { down: none, damage: any }
  storage: [torn]
checks: [linearizable]
seeds: [2]
expect: { verdict: failed, by: linearizable, within: 200 }
