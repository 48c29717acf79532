# The member is killed after a put and a defragmentation.
extends: ./14685.yaml
duration: 6s
recovery: 100ms
checks: [linearizable]
workload:
  env: { DEFRAGMENT: 1 }
  clients: 1
  script:
    - { client: c1, at: 2s, f: put, key: a, value: 1 }
    - { client: c1, at: 5.5s, f: get, key: a }
faults:
  - { at: 2.5s, kill: { targets: [n], storage: keep }, restartAfter: 100ms }
