# The member is killed after a put and a defragmentation.
extends: ./members.yaml
machines: { n: { count: 1 } }
duration: 6s
recovery: 100ms
checks: [linearizable]
workload:
  type: kv
  run: ./defragment.mjs
  env: { DEFRAGMENT: 1 }
  clients: 1
  script:
    - { client: c1, at: 2s, f: put, key: a, value: 1 }
    - { client: c1, at: 5.5s, f: get, key: a }
faults:
  - { at: 2.5s, kill: { targets: [n], storage: keep }, restartAfter: 100ms }
