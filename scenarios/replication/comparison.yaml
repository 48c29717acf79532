schema: 1
name: the price of consistency
about: >
  Clients of a replicated store while partitions and crashes come and go, for skerry analyze compare. Reads are older than they should be, or
  requests fail, depending on the protocol and its options.
protocol: replication/leaderless
nodes: 3
duration: 20s
recovery: 10s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 10ms }
workload: { type: kv, clients: 5, rate: 60, keys: 3, cas: 0, deletes: 0, writesUntil: 20s }
nemesis:
  faults: [partition, kill]
  every: { dist: exponential, mean: 4s }
  lasts: { dist: exponential, mean: 2s, min: 500ms }
checks: [linearizable, causal, read-your-writes, monotonic-reads, convergence: { settle: 5s }, progress]
atLeast: { operations: 300, overlapping: 20%, faults: 3 }
