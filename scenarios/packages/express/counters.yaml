schema: 1
name: two Express servers, which are killed now and then
machines:
  api: { run: ./counters.cjs, count: 2 }
duration: 10s
workload:
  clients: 3
  rate: 20
  requests:
    read: GET http://api:8080/counters/a
    add: POST http://api:8080/counters/a
nemesis: { faults: [kill] }
