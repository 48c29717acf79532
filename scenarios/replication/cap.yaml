schema: 1
name: the price of a partition
about: >
  For skerry analyze compare. Three times, one of three servers and client c1 are cut off from the others and c2 for two seconds. The clocks of
  the servers differ by up to 200 ms. Depending on the strategy, clients are refused, or read old data.
protocol: replication/cap
nodes: 3
duration: 9s
recovery: 4s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 10ms }
clocks: { skew: 200ms }
workload: { type: kv, clients: 2, rate: 120, keys: 1, cas: 0, deletes: 0, writesUntil: 9s }
faults:
  - { at: 1s, for: 2s, partition: { groups: [[n1, c1], [n2, n3, c2]] } }
  - { at: 4s, for: 2s, partition: { groups: [[n1, c1], [n2, n3, c2]] } }
  - { at: 7s, for: 2s, partition: { groups: [[n1, c1], [n2, n3, c2]] } }
checks: [linearizable, outdated, progress]
atLeast: { operations: 100, overlapping: 20%, faults: 3 }
