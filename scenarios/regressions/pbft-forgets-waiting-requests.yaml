schema: 1
name: a view that nobody gives up on
about: >
  After two view changes, the view's timeout was as long as the time for which replicas remembered a request. So no
  request ever waited long enough for them to ask for another primary, and a view that was stuck lasted forever.
protocol: pbft
duration: 7s
core: [n1, n2, n3, n4]
workload:
  clients: 4
  script:
    - { client: c2, at: 600ms, f: get, key: a }
    - { client: c3, at: 600ms, f: get, key: a }
    - { client: c4, at: 600ms, f: get, key: a }
    - { client: c1, at: 3s, f: get, key: a }
    - { client: c1, at: 6s, f: put, key: a, value: 1 }
faults:
  # Each of the first three primaries proposes a request that no other replica has received, which blocks its view.
  - { at: 500ms, for: 200ms, partition: { groups: [[n1, c2], [n2, c3], [n3, c4], [n4, c1]] } }
  - { at: 650ms, kill: { targets: [c2, c3, c4] } }
readBack: reads
checks: [progress]
seeds: [1, 2, 3]
