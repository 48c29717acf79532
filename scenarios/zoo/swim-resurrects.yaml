schema: 1
name: failures and false suspicions
about: >
  Members are partitioned, paused, crashed and restarted, and messages are lost, duplicated and late. What a member
  knows about another one must never be replaced by something older, every member must detect failures in bounded
  time, and finally all members must agree that all are alive.
protocol: zoo/swim-resurrects
nodes: 6
options: { period: 100ms, pingTimeout: 30ms, suspicion: 400ms }
duration: 15s
recovery: 8s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 30ms, max: 300ms }
  loss: 2%
  duplicate: 2%
  reorder: 2%
workload: { type: membership, clients: 6, rate: 300 }
nemesis:
  faults: [{ kind: partition, weight: 2 }, { kind: kill, weight: 2 }, pause, packet, { kind: clock, offset: 60s, drift: 200000ppm }]
  every: { dist: exponential, mean: 700ms }
  lasts: { dist: uniform, min: 300ms, max: 3s }
  targets: [one, minority]
checks:
  - standing-never-goes-back
  - members-agree
  # At most 11 periods until one of six members is probed, 1 for the probe, 4 as a suspect; a clock may be 20% slow.
  - deaths-found: { within: 2s }
  - member-condemned
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
seeds: [6, 7]
expect: { verdict: failed, by: standing-never-goes-back }
