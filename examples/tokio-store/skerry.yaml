machines:
  node:
    run: cargo run --release
    count: 3
    args: ['--nodes={all}']
workload:
  model: kv
  target: http://node:8080
  requests:
    put: PUT /{key}/{value}
    get: GET /{key}
nemesis: {}
