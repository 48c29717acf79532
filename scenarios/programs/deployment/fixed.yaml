schema: 1
extends: ./bug.yaml
name: a service that keeps serving until the load balancer has let go of it
about: A replica that is told to stop fails its health check, serves for five more seconds, and only then closes its server.
machines:
  api: { env: { FIXED: 1 } }
