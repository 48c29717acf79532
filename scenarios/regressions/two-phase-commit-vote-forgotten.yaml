schema: 1
name: two-phase-commit-vote-forgotten
about: 'Found as seed 5 of zoo/two-phase-commit-forgets-vote. transaction "t1-1-1": p2 decided to abort at
  0.69104s, but t1 had decided to commit at 0.47502s (AC1)'
protocol: zoo/two-phase-commit-forgets-vote
nodes:
  coordinator: 1
  participant: 3
options:
  accounts: 6
duration: 710ms
recovery: 0s
core: all
network:
  latency: 6ms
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
  sync: 5ms
  renames: atomic
workload:
  type: transfer
  clients: 6
  rate: 60
  keys: 5
  stopAfter: 14.5s
  script:
    - client: c5
      f: transfer
      at: 440ms
      value:
        - p2/6
        - p2/2
        - 10
    - client: c6
      f: transfer
      at: 450ms
      value:
        - p3/5
        - p2/4
        - 10
faults:
  - at: 400ms
    for: 100ms
    label: nemesis 2
    damage: recoverable
    kill:
      targets:
        - p2
      storage: lose-unsynced
      afterEffects:
        - 4
checks:
  - atomic-commitment
  - in-doubt
seeds:
  - "1"
# This protocol keeps its bug on purpose.
expect: { verdict: failed, by: atomic-commitment }
limits:
  events: 5000000
  instantEvents: 100000
ties: fifo
atLeast:
  operations: 0
  overlapping: 0%
  faults: 0
regression: atomic-commitment
