# The times fit the retransmissions of TCP: n2 repeats its lost segment at about 7 s.
extends: ./members.yaml
duration: 9s
recovery: 100ms
checks: [linearizable]
workload:
  type: kv
  run: ./pinned.mjs
  clients: 3
  script:
    - { client: c1, at: 3s, f: put, key: a, value: 1 }
    - { client: c2, at: 4s, f: get, key: a }
    - { client: c3, at: 6.5s, f: put, key: a, value: 2 }
    - { client: c1, at: 6.65s, f: get, key: a }
faults:
  # Only there to make n1 the first leader.
  - { at: 0s, for: 2.5s, clock: { targets: [n2, n3], drift: -950000ppm } }
  # n2 hears nothing about its read, repeats it under the same id, and only then confirms the first heartbeat for it.
  - { at: 4s, for: 500ms, partition: { one-way: { from: [n1], to: [n2] } } }
  - { at: 4.05s, for: 2.65s, pause: { targets: [n1] } }
  # Those two messages reach n1 after the read of c1, and before any news of the election.
  - { at: 4.05s, for: 2.7s, partition: { one-way: { from: [n2], to: [n1] } } }
  - { at: 4.05s, for: 4.5s, partition: { one-way: { from: [n3], to: [n1] } } }
