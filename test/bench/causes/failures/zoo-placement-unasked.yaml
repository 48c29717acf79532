protocol: zoo/placement-unasked
nodes: {server: 2, directory: 1}
spares: 2
options: {points: 16, viewInterval: 100ms, callTimeout: 80ms, attemptTimeout: 120ms, requestTimeout: 1s}
duration: 280ms
recovery: 0s
core: all
network: {latency: 8ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 7, rate: 160, keys: 4, script: [{client: c7, f: cas, key: a, at: 100ms, value: [null, 3]}]}
faults: [{at: 200ms, label: fault 1 for the time 2, members: {add: [n4]}}]
checks: [one-owner, moves-only-where-needed]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: one-owner
