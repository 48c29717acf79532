schema: 1
name: two-phase commit blocks
about: >
  One transfer commits. In the next one, both participants have voted yes when the coordinator crashes. Neither may
  decide alone, so they wait until it is back (Bernstein, Hadzilacos and Goodman, §7.4).
protocol: transactions/two-phase-commit
nodes: { participant: 2 }
duration: 4s
recovery: 100ms
core: all
network: { latency: 20ms }
disk: { write: 0ms, sync: 1ms }
workload:
  type: transfer
  clients: 1
  script:
    - { client: c1, at: 100ms, f: transfer, value: [p1/1, p2/1, 10] }
    - { client: c1, at: 500ms, f: transfer, value: [p1/1, p2/1, 40] }
faults:
  - { at: 500ms, when: { event: prepared, host: p2 }, after: 5ms, for: 1s, kill: { targets: [t1], storage: keep } }
checks: [atomic-commitment]
