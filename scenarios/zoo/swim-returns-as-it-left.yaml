schema: 1
name: members join, leave and return
about: >
  Servers join the group, leave it and return, while members are partitioned, paused, crashed and restarted, and
  messages are lost, duplicated and late. What a member knows about another one must never be replaced by something
  older, every member must detect failures in bounded time, and finally all members must agree on the list of
  members.
protocol: zoo/swim-returns-as-it-left
nodes: 5
spares: 3
options: { period: 100ms, pingTimeout: 30ms, suspicion: 400ms }
duration: 15s
recovery: 8s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 30ms, max: 300ms }
  loss: 2%
  duplicate: 2%
  reorder: 2%
workload: { type: membership, clients: 4, rate: 50 }
nemesis:
  faults: [{ kind: members, weight: 4 }, partition, { kind: kill, weight: 2 }, pause, packet, { kind: clock, offset: 60s, drift: 200000ppm }]
  every: { dist: exponential, mean: 700ms }
  lasts: { dist: uniform, min: 300ms, max: 3s }
  targets: [one, minority]
checks:
  - standing-never-goes-back
  - members-agree
  # At most 15 periods until one of eight members is probed, 1 for the probe, 4 as a suspect; a clock may be 20% slow.
  - deaths-found: { within: 2500ms }
  - member-condemned
  - member-joined
  - member-left
  - changes-confirmed
  - progress: { within: 3s }
atLeast: { operations: 100, faults: 3 }
seeds: [1]
expect: { verdict: failed, by: standing-never-goes-back }
