name: a correct Raft
about: >
  Five servers go through partitions, power failures, lost messages and wrong clocks. Clients must not be able to tell
  them from a single copy of the data.
protocol: raft
nodes: 5
duration: 4s
recovery: 4s
network: { latency: 5ms, loss: 1% }
clocks: { skew: 200ms }
workload: { type: kv, clients: 3, rate: 20, keys: 2 }
faults:
  - { at: 500ms, for: 1s, partition: halves }
  - { at: 2s, for: 500ms, partition: { isolate: leader } }
  - { at: 3s, for: 200ms, kill: all }
checks: [linearizable, election-safety, log-matching, leader-completeness, state-machine-safety, progress]
