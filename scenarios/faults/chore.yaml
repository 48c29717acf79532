schema: 1
name: a compaction
about: >
  An operator has a store compact its journal. The store keeps the oldest entry of each key instead of the latest.
machines:
  store: ../programs/journal/store.js
operator:
  compaction: POST http://{machine}:8080/compact
duration: 2s
workload: { type: kv, clients: 1, rate: 20 }
faults:
  - { every: 500ms, chore: { name: compaction, targets: one } }
seeds: [1]
expect: { verdict: failed, by: linearizable }
