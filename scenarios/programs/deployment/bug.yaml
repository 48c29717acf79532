schema: 1
name: a service that closes its server as soon as it is told to stop
about: A deployment replaces the replicas one after another. The load balancer hears of it later than they do.
machines:
  api: { run: ./api.js, count: 2 }
  lb: { balancer: 'http://api:8080', health: /ready }
duration: 16s
recovery: 5s
workload:
  rate: 10
  requests:
    order: POST http://lb:8080/orders
faults:
  - { at: 2s, restart: { targets: [api1, api2], gap: 3s } }
expect: { verdict: failed, by: graceful-shutdown }
