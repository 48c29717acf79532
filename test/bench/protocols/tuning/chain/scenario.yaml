schema: 1
name: chain replication
protocol: ./protocol.ts
workload: { type: kv }
nemesis: { faults: [partition, packet, kill, pause, { kind: clock, drift: 10000ppm }] } # Leases need bounded drift.
core: all # A majority is not enough: it takes the master and the last server of the chain.
checks: [linearizable, progress]
