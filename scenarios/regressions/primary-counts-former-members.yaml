schema: 1
name: former members that count again
about: >
  Servers that restarted had forgotten which entries were committed, so they waited for a quorum of every configuration
  in their log. Two of the three members were up, but only one of the three with which the cluster had begun.
protocol: replication/primary-secondary
spares: 1
options: { mode: asynchronous }
duration: 4s
core: [n3, n4]
workload:
  clients: 1
  script:
    - { client: c1, at: 500ms, f: put, key: a, value: 1 }
faults:
  - { at: 1s, members: { add: [n4] } }
  - { at: 2s, members: { remove: [n2] } }
  - { at: 3s, kill: { targets: [n1, n2], storage: keep } }
  - { at: 3s, for: 10ms, kill: { targets: [n3, n4], storage: keep } }
readBack: reads
checks: [members-changed, progress]
seeds: [1, 2, 3]
