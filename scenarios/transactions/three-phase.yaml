schema: 1
name: three-phase commit during crashes
about: >
  The coordinator and the participants crash and restart all the time, often between two steps of one operation, and
  lose unsynced data. The network loses nothing and is fast, as this protocol requires. All of them must reach the
  same decision. A participant that has not crashed since it voted must not wait for a coordinator that is down.
protocol: transactions/three-phase-commit
options: { accounts: 6, outcomesKept: 20, compactionRecords: 30 }
duration: 12s
recovery: 6s
core: all
network: { latency: { dist: uniform, min: 1ms, max: 20ms } }
disk: { sync: { dist: uniform, min: 1ms, max: 10ms } }
workload: { type: transfer, clients: 6, rate: 60, stopAfter: 14500ms }
nemesis:
  faults: [kill]
  every: { dist: exponential, mean: 500ms }
  lasts: { dist: exponential, mean: 800ms, max: 5s }
  targets: [one, minority, [t1]]
  budget: { down: none }
checks:
  - atomic-commitment
  - in-doubt: { within: 5s, onlySurvivors: true }
  - money-conserved: { settle: 0s }
  - log-rewritten
  - promises-kept
  - progress: { within: 4s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
seeds: [70+events] # all participants of a transaction crash, and then the coordinator
