schema: 1
name: Multi-Paxos with log compaction, as ordinary programs
machines:
  n: { run: ../../adapter.ts, count: 3, env: &env { PROTOCOL: multi-paxos, BUG: none } }
workload: { type: kv, run: ../../adapter.ts, env: *env }
