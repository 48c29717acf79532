schema: 1
name: visits are counted, with the embedded engines
machines:
  db: { service: postgres, engine: embedded, init: ./schema.sql }
  cache: { service: redis, engine: embedded }
  api: { run: ./api.js }
duration: 500ms
recovery: 500ms
workload:
  clients: 3
  rate: 20
  model: counter
  requests:
    add: POST http://api:8080/ {value}
    read: GET http://api:8080/
