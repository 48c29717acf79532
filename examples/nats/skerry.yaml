machines:
  n: { run: go run github.com/nats-io/nats-server/v2 -c nats.conf, count: 3, env: { SYNC: '"2m"' } }
workload: { type: kv, run: ./client.mjs }
# Only crashes and wrong reads, so that the lost write is the first finding.
nemesis: { faults: [kill] }
checks: [linearizable]
