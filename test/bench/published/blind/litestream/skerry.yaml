machines:
  app:
    run: bin/litestream replicate -config litestream.yml -exec '.venv/bin/python app.py'
workload:
  model: kv
  target: http://app:8080
  requests:
    put: PUT /kv/{key} {value}
    get: GET /kv/{key}
checks: [convergence: { settle: 10s }, writes-kept: { settle: 10s }, progress]
nemesis: {}
