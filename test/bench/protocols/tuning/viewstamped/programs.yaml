schema: 1
name: Viewstamped Replication, as ordinary programs
machines:
  n: { run: ../../adapter.ts, count: 3, env: &env { PROTOCOL: viewstamped, BUG: none } }
workload: { type: kv, run: ../../adapter.ts, env: *env }
