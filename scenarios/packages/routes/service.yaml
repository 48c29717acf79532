# The tests of how skerry init finds routes put each program of this folder on this machine.
schema: 1
name: a service answers
machines:
  app: { run: ./hono.js }
workload:
  target: http://app:3000
  requests: { add: POST /api/shows }
