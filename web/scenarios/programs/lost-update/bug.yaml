schema: 1
name: a stock that two instances update under a lock of their own
about: Each instance reads the stock and writes it back under a lock in its own memory, which does not stop the other instance.
machines:
  api: { run: ./api.js, count: 2, restart: 1s }
  db: ./db.js
workload:
  model: self
  target: http://api:8080
  requests:
    deliver: POST /deliveries/{value}
    stock: GET /stock
expect: { verdict: failed, by: serial-equivalence }
