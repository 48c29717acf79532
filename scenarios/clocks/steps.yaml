schema: 1
name: wall clocks that jump
about: >
  n2 crashes, and its wall clock is set back by 30 seconds before it restarts: its timestamps must continue where
  they were. Later the clock of n1 is an hour ahead, which the other machines must ignore.
protocol: clocks/hybrid
nodes: 4
duration: 8s
recovery: 4s
workload: { type: stamps, clients: 5, rate: 200 }
faults:
  - { at: 2s, kill: { targets: [n2] }, restartAfter: 1s }
  - { at: 2500ms, for: 2s, clock: { targets: [n2], offset: -30s } }
  - { at: 5s, for: 1s, clock: { targets: [n1], offset: 1h } }
checks:
  - hybrid-clock-sound
  - clock-condition
  - clock-resumed
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
