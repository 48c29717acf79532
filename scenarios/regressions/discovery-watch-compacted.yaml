schema: 1
name: discovery-watch-compacted
about: "Found as seed 9 of discovery/coordination. c2 did not catch Compacted: the changes after revision 0
  are gone, only those after 1 are kept: read the current contents, and watch from their revision (Watch.next
  (file:///tmp/wt-alarms/dist/chunk-XRMUWUHV.js:98:42))"
protocol: discovery/coordination
nodes:
  node: 1
  instance: 3
options:
  ttl: 600ms
  refreshInterval: 150ms
  checkInterval: 150ms
  attemptTimeout: 80ms
  requestTimeout: 400ms
  electionTimeout: 120ms
  heartbeatInterval: 40ms
  historyMax: 5
duration: 200ms
recovery: 0s
core: all
network:
  latency:
    dist: lognormal
    median: 2ms
    p99: 20ms
    max: 200ms
  loss: 0%
  duplicate: 1%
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
  type: requests
  clients: 5
  rate: 100
  keys: 5
  script: []
faults: []
checks:
  - dead-not-called:
      within: 3s
seeds:
  - "7"
expect:
  verdict: passed
limits:
  events: 5000000
  instantEvents: 100000
ties: fifo
atLeast:
  operations: 0
  overlapping: 0%
  faults: 0
regression: no-uncaught-error
