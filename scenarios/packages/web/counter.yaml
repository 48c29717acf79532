schema: 1
name: a counter behind gRPC
about: A gateway calls a counter with @grpc/grpc-js while machines are killed, restarted and partitioned.
machines:
  gateway: ./gateway.js
  counter: ./counter.js
duration: 8s
workload:
  clients: 2
  rate: 10
  model: counter
  requests:
    add: POST http://gateway:8080/add {value}
    read: GET http://gateway:8080/add
nemesis: { faults: [kill, restart, partition, packet], every: 2s, lasts: 1s }
atLeast: { operations: 10, faults: 1 }
