# The machines and the client of all scenarios for NATS.
machines:
  n: { run: go run github.com/nats-io/nats-server/v2 -c nats.conf, count: 3 }
workload: { type: kv, run: ./client.mjs }
