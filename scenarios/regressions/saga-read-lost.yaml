schema: 1
name: a read that is lost just before the faults end
about: >
  The client did not repeat a read, and waited for its whole requestTimeout. (Found as seed 1002+messages of a scenario that only
  named the protocol: no progress in the recovery phase.)
protocol: transactions/saga
duration: 1s
recovery: 5s
workload:
  type: book
  clients: 1
  script:
    - { client: c1, at: 100ms, f: book, value: [[s1, 1], [s2, 1], [s3, 1]] }
    - { client: c1, at: 900ms, f: booked, key: s1 }
faults:
  - { at: 800ms, for: 150ms, packet: { targets: [c1], loss: 100% } }
checks: [progress]
atLeast: { operations: 2, faults: 1 }
seeds: [1, 2, 3]
