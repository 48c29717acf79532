schema: 1
name: a transaction at READ COMMITTED loses an update
machines:
  db: { service: postgres, init: ./schema.sql }
  api: { run: ./api.js }
duration: 500ms
recovery: 500ms
workload:
  clients: 3
  rate: 60
  model: counter
  requests:
    add: POST http://api:8080/ {value}
    read: GET http://api:8080/
expect: { verdict: failed, by: linearizable, within: 20 }
