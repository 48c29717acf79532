schema: 1
name: Redlock does not protect the resource
about: >
  A client checks its lock, is paused for longer than the lock lasts, and then writes, after the next holder has
  already written. The two leases do not overlap, and yet both clients write to the resource, because Redlock has no
  fencing token that could reject the late write (Kleppmann, How to do distributed locking, 2016).
protocol: locks/redlock
nodes: { node: 5, resource: 1 }
options: { ttl: 300ms, ttlMax: 300ms, callTimeout: 60ms }
duration: 4s
recovery: 2s
core: all
workload:
  type: lock
  clients: 2
  keys: 1
  work: 100ms
  script:
    - { client: c1, at: 1s, f: acquire, key: a }
    - { client: c1, at: 1s, f: write, key: a, value: 1 }
    - { client: c1, at: 1200ms, f: write, key: a, value: 2 }
    - { client: c2, at: 1700ms, f: acquire, key: a }
    - { client: c2, at: 1700ms, f: write, key: a, value: 3 }
faults:
  - { at: 1201ms, for: 1200ms, pause: { targets: [c1] } }
checks: [mutual-exclusion, fencing]
seeds: [1]
expect: { verdict: failed, by: fencing }
