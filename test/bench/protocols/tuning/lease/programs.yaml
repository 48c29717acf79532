schema: 1
name: a leader with a lease, as ordinary programs
machines:
  n: { run: ../../adapter.ts, count: 3, env: &env { PROTOCOL: lease, BUG: none } }
workload: { type: kv, run: ../../adapter.ts, env: *env }
nemesis: { faults: [partition, packet, kill, pause, { kind: clock, drift: 50000ppm }] }
