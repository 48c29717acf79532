schema: 1
name: R + W > N is not enough
about: >
  Three replicas, with write quorums and read quorums of two, so every read sees every completed write. A write in
  progress has reached n1, but not yet the others, whose disks are slow. One reader asks n1 and n2 and sees the new
  value; the next one asks n2 and n3 and sees the old value again, which a single copy would never do. Reads that
  write back the value before they return it prevent this (the option `writeBack`, which is on by default; Attiya,
  Bar-Noy and Dolev 1995).
protocol: replication/leaderless
nodes: 3
options: { writeBack: false, readRepair: false, callTimeout: 1s, attemptTimeout: 3s, requestTimeout: 4s }
duration: 4s
recovery: 1s
core: all
network:
  latency: 1ms
  links:
    - { from: n1, to: n3, latency: 60ms }
    - { from: n3, to: n1, latency: 60ms }
disk: { sync: 1ms }
workload:
  type: kv
  clients: 3
  keys: 1
  script:
    - { client: c1, at: 500ms, f: put, key: a, value: 1 }
    - { client: c1, at: 1s, f: put, key: a, value: 2 }
    - { client: c2, at: 1300ms, f: get, key: a }
    - { client: c3, at: 1400ms, f: get, key: a }
    - { client: c3, at: 3s, f: get, key: a }
faults:
  - { at: 900ms, for: 2s, disk: { targets: [n2, n3], slow: 400ms } }
checks: [linearizable]
seeds: [1]
expect: { verdict: failed, by: linearizable }
