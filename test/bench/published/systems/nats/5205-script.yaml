# A create is rejected, and a replica later replays its log after a kill. The minute before lets the servers save their metadata.
extends: ./cluster.yaml
duration: 105s
core: all
network: { latency: 1ms }
checks: [linearizable]
workload:
  clients: 6
  env: { DIRECT: 1 }
  script:
    - { client: c1, at: 5s, f: get, key: a }
    - { client: c2, at: 8s, f: get, key: a }
    - { client: c1, at: 65s, f: cas, key: a, value: [null, 1] }
    - { client: c2, at: 65s, f: cas, key: a, value: [null, 2] }
    - { client: c1, at: 66s, f: put, key: b, value: 3 }
    - { client: c1, at: 80s, f: cas, key: b, value: [3, 4] }
    - { client: c1, at: 82s, f: put, key: c, value: 5 }
    - { client: c1, at: 100s, f: get, key: b }
    - { client: c2, at: 100s, f: get, key: b }
    - { client: c3, at: 100s, f: get, key: b }
    - { client: c4, at: 100s, f: get, key: b }
    - { client: c5, at: 100s, f: get, key: b }
    - { client: c6, at: 100s, f: get, key: b }
faults: [{ at: 67s, kill: { targets: [n3], storage: keep }, restartAfter: 1s }]
