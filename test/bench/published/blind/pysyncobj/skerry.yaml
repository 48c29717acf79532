machines:
  node:
    run: .venv/bin/python node.py {machine}:4321 {peers {machine}:4321 ...}
    count: 3
workload:
  model: kv
  target: http://node:8080
  requests:
    put: PUT /kv/{key} {value}
    get: GET /kv/{key} -> value
nemesis: {}
