schema: 1
name: instances come and go
about: >
  Each seed injects a random selection of all kinds of faults, with random frequency and duration, into the servers of
  a registry, the instances that register there, and their clients. No client may call an instance that has been
  down for longer than its registration lasts, and finally all clients must find all healthy instances.
protocol: discovery/gossip
nodes: { node: 3, instance: 4 }
options:
  ttl: 800ms
  refreshInterval: 150ms
  checkInterval: 150ms
  checkTimeout: 100ms
  interval: 60ms
  attemptTimeout: 80ms
  requestTimeout: 600ms
duration: 8s
recovery: 4s
core: all
network:
  latency: { dist: lognormal, median: 2ms, p99: 30ms, max: 300ms }
  loss: 1%
  duplicate: 1%
  reorder: 1%
workload: { type: requests, clients: 6, rate: 120 }
nemesis:
  faults:
    - { kind: kill, weight: 3 }
    - { kind: partition, weight: 2 }
    - pause
    - restart
    - hold
    - packet
    - slow
    - { kind: disk, weight: 2 }
    # The rates of two clocks differ by less than a tenth.
    - { kind: clock, offset: 5s, drift: 45000ppm }
  every: { dist: exponential, mean: 350ms }
  lasts: { dist: exponential, mean: 900ms, min: 20ms, max: 4s }
  targets: [one, one, minority, one-client]
  budget: { down: none }
  swarm: true
checks:
  - dead-not-called: { within: 900ms }
  - healthy-found
  - instance-unhealthy
  - progress: { within: 3s }
atLeast: { operations: 100, overlapping: 30%, faults: 3 }
seeds: [113] # an instance shuts down while it cannot reach the registry
