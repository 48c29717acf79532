# The power fails after a put has been acknowledged, and before a slow disk has saved it.
extends: ./requests.yaml
machines: { n: { count: 1 } }
duration: 6s
recovery: 100ms
checks: [linearizable]
workload:
  clients: 1
  script:
    - { client: c1, at: 1.5s, f: put, key: a, value: 1 }
    - { client: c1, at: 2s, f: put, key: a, value: 2 }
    - { client: c1, at: 5.5s, f: get, key: a }
faults:
  - { at: 1.9s, for: 200ms, disk: { targets: [n], slow: 100ms } }
  - { at: 2.05s, kill: { targets: [n], storage: lose-all }, restartAfter: 100ms }
