schema: 1
name: a group with random combinations of faults
about: >
  Each seed uses a random selection of faults, group size, timeouts and links. What a member knows about another one must
  never be replaced by something older, and finally all members must agree on the list of members.
protocol: membership/swim
nodes: 5
spares: 3
options: { period: 100ms, pingTimeout: 30ms, suspicion: 400ms }
duration: 10s
recovery: 8s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 30ms, max: 300ms }
  loss: 2%
  reorder: 2%
workload: { type: membership, clients: 4, rate: 50 }
nemesis:
  faults:
    - { kind: members, weight: 3 }
    - partition
    - packet
    - hold
    - bandwidth
    - { kind: kill, weight: 2 }
    - restart
    - pause
    - slow
    - { kind: clock, offset: 60s, drift: 200000ppm }
  every: { dist: exponential, mean: 500ms }
  lasts: { dist: uniform, min: 100ms, max: 2s }
  targets: [one, minority]
  swarm: true
vary:
  nodes: [3, 9]
  options.helpers: [1]
  options.updatesMax: [1]
  options.suspicion: [1s]
checks:
  - standing-never-goes-back
  - returns-newer
  - members-agree
  - member-condemned
  - progress: { within: 3s }
atLeast: { operations: 100, faults: 1 }
# A suspect hears of the suspicion too late; two members believe that the other one is dead; a server returns in an incarnation that has left.
seeds: [61, 1004+events, 10592+events]
