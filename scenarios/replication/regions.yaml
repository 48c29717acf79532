schema: 1
name: three regions, one of which is lost
about: >
  Machines in three regions, far from each other. One region loses its power for a while, another one is cut off from the rest
  of the world, and the third one restarts. With a majority of all replicas, the store stays linearizable and available to clients that can reach a majority.
protocol: replication/leaderless
nodes: 9
options: { regions: 3, replicas: 9, callTimeout: 300ms, attemptTimeout: 700ms, requestTimeout: 2s }
duration: 16s
recovery: 8s
core: all
network:
  latency: { dist: lognormal, median: 40ms, p99: 60ms }
  regions: { eu: [n1, n4, n7, c1, c4], us: [n2, n5, n8, c2, c5], asia: [n3, n6, n9, c3, c6] }
  between:
    - { regions: [eu, eu], latency: { dist: lognormal, median: 1ms, p99: 5ms } }
    - { regions: [us, us], latency: { dist: lognormal, median: 1ms, p99: 5ms } }
    - { regions: [asia, asia], latency: { dist: lognormal, median: 1ms, p99: 5ms } }
workload: { type: kv, clients: 6, rate: 40, keys: 3, cas: 0, deletes: 0, writesUntil: 16s }
faults:
  - { at: 3s, for: 4s, kill: { targets: [n3, n6, n9], storage: lose-unsynced } }
  - { at: 10s, for: 4s, partition: { groups: [[n1, n4, n7, c1, c4], [n2, n5, n8, c2, c5, n3, n6, n9, c3, c6]] } }
  - { at: 14500ms, for: 1s, kill: { targets: [n2, n5, n8], storage: keep } }
checks: [linearizable, read-your-writes, monotonic-reads, convergence: { settle: 5s }, progress]
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
