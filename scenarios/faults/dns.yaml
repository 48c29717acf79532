schema: 1
name: a name that cannot be resolved
about: >
  A service reports its visits to another one and ignores the result. When the name of that service cannot be resolved, nothing
  handles the error, and the process ends.
machines:
  api: ../programs/visits/api.js
  store: ../programs/notes/store.js
duration: 2s
recovery: 1s
workload: { clients: 1, rate: 10, requests: { visit: GET http://api:8080/ } }
faults:
  - { at: 0s, for: 1s, dns: { targets: [api] } }
seeds: [1]
expect: { verdict: failed, by: no-uncaught-error }
