schema: 1
name: ABD registers
protocol: ./protocol.ts
workload: { type: kv, cas: 0 } # Registers have no compare-and-set.
nemesis: {}
checks: [linearizable, progress]
