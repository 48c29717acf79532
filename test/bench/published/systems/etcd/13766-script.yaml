# The maintenance API forces the harmful commit. In the published report, heavy load did.
extends: ./members.yaml
duration: 9s
recovery: 100ms
checks: [linearizable]
workload:
  type: kv
  run: ./hash.mjs
  clients: 1
  script:
    - { client: c1, at: 4s, f: put, key: a, value: 1 }
    - { client: c1, at: 4.27s, f: put, key: a, value: 2 }
    - { client: c1, at: 8.5s, f: get, key: a }
faults:
  # While one commit is slow, a second one and the second write queue for the lock. That commit saves the index without the write.
  - { at: 3.99s, for: 800ms, disk: { targets: [n1], slow: 50ms } }
  - { at: 4.76s, kill: { targets: [n1], storage: keep }, restartAfter: 100ms }
