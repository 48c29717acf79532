protocol: zoo/lock-serves-last-first
nodes: {node: 1, resource: 1}
options: {ttl: 300ms, ttlMax: 300ms, acquireTimeout: 2s, retryDelay: 30ms, callTimeout: 60ms}
assumes: {steadyClocks: true}
duration: 160ms
recovery: 0s
core: all
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: lock, clients: 4, rate: 60, keys: 1, hold: 15ms, work: 15ms, fair: true, script: [{client: c3, f: acquire, key: a, at: 100ms}, {client: c1, f: acquire, key: a, at: 100ms}, {client: c4, f: acquire, key: a, at: 100ms}, {client: c3, f: release, key: a, at: 100ms}]}
faults: []
checks: [no-overtaking, mutual-exclusion, lock-usable, fencing, tokens-unique]
seeds: ["5"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: no-overtaking
