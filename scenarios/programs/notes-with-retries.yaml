schema: 1
name: notes of a service that repeats writes
about: >
  Two instances of an HTTP service repeat a write if the store does not answer in time. The first attempt may still be on its
  way: it then arrives after a newer note, and replaces it.
machines:
  api: { run: ./notes/api.js, count: 2, env: { STORE: http://store:8080, RETRIES: 3 } }
  store: ./notes/store.js
duration: 8s
recovery: 5s
workload:
  clients: 4
  rate: 20
  keys: 2
  model: kv
  requests:
    put: PUT http://api:8080/notes/{key} {value}
    get: GET http://api:8080/notes/{key}
nemesis: { faults: [packet, pause, slow], every: 2s, lasts: 1s }
atLeast: { operations: 50, faults: 1 }
seeds: [21]
expect: { verdict: failed, by: linearizable, within: 500 }
