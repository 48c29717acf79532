schema: 1
name: lost packets
about: >
  A value and the command to store it are sent as two messages. The value is lost, and the command stores the previous
  one.
protocol: zoo/value-ahead
nodes: 1
duration: 20s
recovery: 0s
network: { latency: 5ms }
workload: { type: kv, clients: 5, rate: 60, keys: 2, gets: 4, puts: 4, cas: 1, deletes: 0 }
nemesis:
  faults: [{ kind: packet, variants: [loss] }]
  every: { dist: exponential, mean: 2s }
  lasts: { dist: uniform, min: 500ms, max: 2s }
  targets: [one, one-client]
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
