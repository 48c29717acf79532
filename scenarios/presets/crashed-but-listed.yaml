schema: 1
name: a registry that returns dead instances
about: >
  Two instances of a service register with three servers, which share their registrations. One instance crashes. Its
  registration should expire after a second, but each server restarts that second when it hears about the registration
  from another server, so the instance stays registered forever. If the servers pass on the remaining time instead,
  clients stop calling the instance in time.
protocol: zoo/discovery-renews-by-gossip
nodes: { node: 3, instance: 2 }
options: { checkInterval: 300ms, ttl: 1s, refreshInterval: 200ms, healthyAfter: 1 }
duration: 8s
recovery: 1s
core: all
network: { latency: 2ms }
workload:
  type: requests
  clients: 1
  script:
    - { client: c1, at: 1s, f: discover }
    - { client: c1, at: 6s, f: discover }
    - { client: c1, at: 6100ms, f: request, value: 1 }
    - { client: c1, at: 6500ms, f: request, value: 2 }
    - { client: c1, at: 7s, f: request, value: 3 }
    - { client: c1, at: 7500ms, f: request, value: 4 }
faults:
  - { at: 2s, kill: { targets: [i1] } }
checks:
  - dead-not-called: { within: 1100ms }
seeds: [1]
expect: { verdict: failed, by: dead-not-called }
