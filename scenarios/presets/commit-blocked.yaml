schema: 1
name: two-phase commit blocks
about: >
  Both participants of a transfer have voted yes when the coordinator crashes for six seconds. They ask each other,
  but neither knows the decision, and neither may decide alone. This is not a bug but a property of the protocol
  (Bernstein, Hadzilacos and Goodman, §7.4). The transfer completes when the coordinator is back.
protocol: transactions/two-phase-commit
nodes: { participant: 2 }
duration: 10s
recovery: 5s
core: all
network: { latency: 10ms }
disk: { sync: 2ms }
workload:
  type: transfer
  clients: 1
  script:
    - { client: c1, at: 1s, f: transfer, value: [p1/1, p2/1, 40] }
    - { client: c1, at: 11s, f: transfer, value: [p1/1, p2/1, 10] }
faults:
  - { when: { event: prepared, host: p2 }, times: 1, for: 6s, kill: { targets: [t1], storage: keep } }
checks:
  - atomic-commitment
  - in-doubt: { within: 3s }
  - money-conserved: { settle: 0s }
seeds: [1]
expect: { verdict: failed, by: in-doubt }
