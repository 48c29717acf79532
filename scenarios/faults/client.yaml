schema: 1
name: a call that is cancelled
about: >
  A store serves one call at a time. A call that is cancelled never ends its turn, so all later calls wait for ever.
machines:
  store: ../programs/journal/store.js
duration: 2s
workload: { type: kv, clients: 1, rate: 20 }
faults:
  - { every: 100ms, client: { cancel: [c1] } }
seeds: [1]
expect: { verdict: failed, by: progress }
