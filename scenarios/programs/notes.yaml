schema: 1
name: notes of a service that repeats nothing
about: Two instances of an HTTP service report an error if the store does not answer in time.
machines:
  api: { run: ./notes/api.js, count: 2, env: { STORE: http://store:8080, RETRIES: 0 } }
  store: ./notes/store.js
duration: 3s
recovery: 4s
workload:
  clients: 4
  rate: 20
  keys: 1
  model: kv
  requests:
    put: PUT http://api:8080/notes/{key} {value}
    get: GET http://api:8080/notes/{key}
faults:
  - { every: 1s, for: 500ms, packet: { targets: [store], delay: { dist: exponential, mean: 100ms } } }
nemesis: { faults: [packet, pause, slow], every: 2s, lasts: 1s }
atLeast: { operations: 50, faults: 1 }
