schema: 1
name: a client that keeps asking a removed server
about: >
  A server was removed without learning of it, and reported that too few servers were left. Its client never asked
  another one, and so refused every operation although a healthy majority had a leader.
protocol: replication/cap
spares: 1
duration: 5s
core: [n1, n2, n3, n4]
workload:
  clients: 1
  script:
    - { client: c1, at: 500ms, f: put, key: a, value: 1 }
    - { client: c1, at: 3s, f: get, key: a }
faults:
  - { at: 1s, members: { add: [n4] } }
  - { at: 1500ms, for: 1500ms, partition: { isolate: [n4] } }
  - { at: 2s, members: { remove: [n4] } }
  # The client can only reach the removed server, and so turns to it.
  - { at: 3s, for: 1s, partition: { groups: [[n1, n2, n3], [n4, c1]] } }
  - { at: 3500ms, for: 10ms, kill: { targets: [n1, n2, n3], storage: keep } }
readBack: reads
checks: [members-changed, progress]
seeds: [1, 2, 3]
