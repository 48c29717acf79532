schema: 1
name: Viewstamped Replication
protocol: ./protocol.ts
workload: { type: kv }
nemesis: {}
core: all # A replica that hears nobody, but is heard, forces one view change after another.
checks: [linearizable, progress]
