schema: 1
name: a service that exits as soon as it is told to stop
about: A deployment stops the replicas one after another. They exit while requests are under way.
machines:
  api: { run: ./api.js, count: 2, restart: 1s }
workload:
  model: self
  requests:
    # It changes no data, so its status says that it has worked.
    report: { request: POST http://api:8080/report, status: 200 }
nemesis: { faults: [restart] }
expect: { verdict: failed, by: graceful-shutdown }
