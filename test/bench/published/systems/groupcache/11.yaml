# The bug needs only one client, and no fault.
machines:
  node: { run: go run . node1 node2 node3, count: 3 }
workload:
  model: kv
  target: http://node:8080
  clients: 1
  requests:
    put: PUT /kv/{key} {value}
    get: GET /kv/{key}
faults: []
