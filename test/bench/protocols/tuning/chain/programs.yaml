schema: 1
name: chain replication, as ordinary programs
machines:
  m: { run: ../../adapter.ts, env: &env { PROTOCOL: chain, BUG: none } }
  n: { run: ../../adapter.ts, count: 3, env: *env }
workload: { type: kv, run: ../../adapter.ts, env: *env }
nemesis: { faults: [partition, packet, kill, pause, { kind: clock, drift: 10000ppm }] } # Leases need bounded drift.
