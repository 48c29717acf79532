schema: 1
name: ABD registers, as ordinary programs
machines:
  n: { run: ../../adapter.ts, count: 3, env: &env { PROTOCOL: abd, BUG: none } }
workload: { type: kv, cas: 0, run: ../../adapter.ts, env: *env }
