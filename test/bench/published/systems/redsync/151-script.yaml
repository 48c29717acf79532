# One of three Redis servers goes down while c1 holds the lock.
extends: ./151.yaml
duration: 6s
workload:
  clients: 2
  script:
    - { client: c1, at: 1s, f: acquire, key: a, value: 4000 }
    - { client: c2, at: 1800ms, f: acquire, key: a, value: 1000 }
faults: [{ at: 1200ms, kill: { targets: [redis3], storage: keep } }]
