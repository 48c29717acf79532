name: a Raft whose quorum is too small
about: >
  This Raft commits a write once two of its five servers have it, so in a partition the other three can elect a leader
  that has never seen the write.
protocol: zoo/raft-small-quorum
nodes: 5
duration: 2s
recovery: 1s
network: { latency: 5ms, loss: 1% }
clocks: { skew: 200ms }
workload: { type: kv, clients: 2, rate: 5, cas: 0 }
faults:
  - { at: 500ms, for: 1s, partition: halves }
checks: [linearizable]
seeds: [4]
expect: { verdict: failed, by: linearizable }
