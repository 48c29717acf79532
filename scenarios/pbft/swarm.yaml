schema: 1
name: a lying server among random faults
about: >
  One server of four is Byzantine. It starts as the primary, and sends the others conflicting messages, each second about other fields. At
  the same time servers crash and links fail. Then the three others are healed, and must recover whatever the first one does.
protocol: pbft
options: { viewTimeout: 150ms, viewTimeoutMax: 1s, statusInterval: 50ms, attemptTimeout: 100ms, checkpointInterval: 10 }
duration: 6s
recovery: 6s
core: [n2, n3, n4]
network:
  latency: { dist: lognormal, median: 2ms, p99: 15ms, max: 100ms }
  loss: 0.5%
workload: { type: kv, clients: 4, rate: 30, keys: 2 }
faults:
  - { at: 500ms, every: 1s, for: 900ms, byzantine: { targets: [n1] } }
nemesis:
  faults: [{ kind: partition, weight: 3 }, packet, hold, { kind: kill, weight: 3 }, restart, { kind: pause, weight: 2 }, slow, clock]
  every: { dist: exponential, mean: 250ms }
  lasts: { dist: exponential, mean: 500ms, min: 20ms }
  # Often the next primary fails before it has finished what the last one began.
  targets: [one, primaries, primaries, one-client]
  budget: { down: none }
  swarm: true
checks:
  - state-machine-safety
  - linearizable
  - view-changed
  - requests-collected
  - progress: { within: 5s }
atLeast: { operations: 50, faults: 3 }
seeds: [204+events, 947, 225] # replicas doubled their timeouts without a quorum, or without end
