machines:
  n: { run: go run github.com/nats-io/nats-server/v2 -c nats.conf, count: 3, env: { SYNC: '"2m"' } }
workload: { type: kv, run: ./client.mjs }
# Only crashes and lost writes. NATS does not promise fresh reads while its leader changes.
nemesis: { faults: [kill] }
checks: [linearizable]
