schema: 1
name: isr, as ordinary programs
machines:
  k: { run: ../../adapter.ts, env: &env { PROTOCOL: isr, BUG: none } }
  b: { run: ../../adapter.ts, count: 3, env: *env }
workload: { type: kv, run: ../../adapter.ts, env: *env }
assumes: { clientsStayUp: true, sequentialClients: true }
