schema: 1
name: membership changes during elections
about: >
  An operator adds and removes servers all the time. Leaders are cut off in the middle of a change, and after every
  election the network splits into halves.
protocol: zoo/raft-changes-early
nodes: 4
spares: 1
options: { electionTimeout: 60ms, heartbeatInterval: 30ms, attemptTimeout: 60ms, requestTimeout: 200ms }
duration: 14s
recovery: 5s
network: { latency: { dist: lognormal, median: 8ms, p99: 40ms, max: 200ms }, loss: 5% }
workload: { type: kv, clients: 3, rate: 90, keys: 1 }
faults:
  - { when: leader elected, after: 3ms, times: 200, for: 500ms, partition: halves }
  - { when: configuration changed, times: 200, for: 500ms, partition: { isolate: leader } }
nemesis:
  faults: [{ kind: members, weight: 2 }]
  every: { dist: exponential, mean: 150ms }
  lasts: { dist: exponential, mean: 300ms }
  targets: [leader, one]
  budget: { down: none }
checks:
  - same-members
  - quorums-intersect
  - members-changed
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
seeds: [4]
expect: { verdict: failed, by: quorums-intersect }
