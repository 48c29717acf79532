schema: 1
name: raft-vote-forgotten
about: "Found as seed 82 of zoo/raft-forgets-vote. n1 became leader of term 1 twice: at 0.152822s, and again
  after a restart at 0.609696s"
protocol: zoo/raft-forgets-vote
nodes:
  node: 1
options:
  electionTimeout: 100ms
  heartbeatInterval: 30ms
  batchEntriesMax: 1
  inflightMax: 1
duration: 620ms
recovery: 0s
core: majority
network:
  latency: 8ms
  loss: 0%
  duplicate: 0%
  reorder:
    odds: 0%
    by:
      dist: uniform
      min: 1ms
      max: 10ms
  links: []
clocks:
  skew: 0s
disk:
  read: 100us
  write: 20us
  sync: 1ms
  renames: atomic
workload:
  type: kv
  clients: 1
  rate: 60
  keys: 2
  script: []
faults:
  - at: 400ms
    for: 100ms
    label: nemesis 6
    damage: recoverable
    kill:
      targets:
        - n1
      storage: lose-unsynced
checks:
  - election-safety
  - leader-append-only
  - log-matching
  - leader-completeness
  - state-machine-safety
seeds:
  - "4"
# This protocol keeps its bug on purpose.
expect: { verdict: failed, by: election-safety }
limits:
  events: 5000000
  instantEvents: 100000
ties: fifo
atLeast:
  operations: 0
  overlapping: 0%
  faults: 0
regression: election-safety
