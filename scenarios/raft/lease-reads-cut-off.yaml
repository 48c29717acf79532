schema: 1
name: lease reads at a slow leader that is cut off
about: >
  The worst case for a lease. The clock of n1 is as slow as the option driftPpm allows, and the others are as fast. Then n1 is cut off with half
  of the clients. If it leads, its lease must end before the others have elected a successor.
protocol: raft
nodes: 3
options: { reads: leased, driftPpm: 400000, attemptTimeout: 20ms, requestTimeout: 60ms }
duration: 1500ms
recovery: 3s
workload: { type: kv, clients: 8, rate: 300, keys: 1, readers: 50, cas: 0 }
faults:
  - { at: 500ms, clock: { targets: [n1], drift: -40% } }
  - { at: 500ms, clock: { targets: [n2, n3], drift: 40% } }
  - { at: 1s, for: 500ms, partition: { groups: [[n1, c1, c3, c5, c7], [n2, n3, c2, c4, c6, c8]] } }
checks: [linearizable, progress]
seeds: [7013] # a client never got as far as asking a relay
atLeast: { operations: 20 }
