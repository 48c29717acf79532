schema: 1
name: crashed processes
about: >
  Most processes crash, one after another. Their disks keep everything, but the servers store nothing on them.
protocol: zoo/memory-quorum
nodes: 3
duration: 20s
recovery: 0s
network: { latency: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: kv, clients: 4, rate: 80, keys: 30, cas: 0 }
nemesis:
  faults: [kill]
  every: { dist: exponential, mean: 300ms }
  lasts: { dist: exponential, mean: 100ms }
  targets: [one]
  budget: { down: none, damage: any }
  storage: [keep]
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
