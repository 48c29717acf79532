schema: 1
name: rendezvous hashing under load
about: >
  Servers with different weights join the cluster, leave it and return while clients read and write. Links lose
  packets and are cut, machines crash, and the directory is down now and then. A key has one owner at a time, and moves
  only when it must.
protocol: placement/rendezvous
nodes: { server: 3, directory: 1 }
spares: 2
options: { shares: numbered, viewInterval: 100ms, callTimeout: 80ms, attemptTimeout: 120ms, requestTimeout: 1s, compactionRecords: 40 }
duration: 5s
recovery: 3s
core: all
network:
  loss: 1%
workload: { type: kv, clients: 8, rate: 160 }
faults:
  - { every: { dist: exponential, mean: 300ms }, members: { add: one-spare } }
  - { every: { dist: exponential, mean: 500ms }, members: { remove: [n1] } }
  - { every: { dist: exponential, mean: 400ms }, members: { replace: [n2, n3, n4] } }
nemesis:
  faults: [{ kind: kill, weight: 2 }, partition, packet, pause, { kind: disk, weight: 2 }, clock]
  every: { dist: exponential, mean: 300ms }
  lasts: { dist: exponential, mean: 200ms, min: 10ms, max: 1s }
  targets: [one, one, minority, [d1]]
  storage: [keep, lose-unsynced, torn]
  # Each key has only one copy, so nothing could repair corruption.
  budget: { down: none, damage: none }
  swarm: true
vary:
  options.callTimeout: [30ms]
  options.compactionRecords: [10]
checks:
  - one-owner
  - moves-only-where-needed
  - linearizable
  - key-moved
  - log-rewritten
  - progress: { within: 2s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
seeds: [11958+events] # a server declined a request, and accepted a copy of it later
