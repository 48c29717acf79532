schema: 1
name: a queue on in-sync brokers, as ordinary programs
machines:
  n: { run: ../../adapter.ts, count: 3, env: &env { PROTOCOL: queue, BUG: none } }
  ctl: { run: ../../adapter.ts, env: *env }
workload: { type: kv, run: ../../adapter.ts, env: *env }
