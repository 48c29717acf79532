schema: 1
name: a retry storm
about: >
  A server stops for one second, while its clients repeat their requests. When it continues, it works on requests that nobody waits
  for, and all others come too late, too. The repetitions keep it busy for ever (Bronson et al. 2021).
protocol: traffic/service
nodes: 1
options:
  waitingMax: 100000
  deadlines: false
  attempts: 10
  retryBudget: 1000
  breakerFailures: 0
  unhealthyAfter: 0
duration: 5s
recovery: 8s
core: all
network: { latency: 1ms }
workload: { type: work, clients: 40, rate: 70, keys: 1 }
faults:
  - { at: 3s, for: 1s, pause: { targets: [n1] } }
checks:
  - goodput-recovers: { baseline: 3s, within: 4s, share: 80% }
seeds: [1]
expect: { verdict: failed, by: goodput-recovers }
