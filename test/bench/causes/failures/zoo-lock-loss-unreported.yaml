protocol: zoo/lock-loss-unreported
nodes: {node: 1, resource: 1}
options: {ttl: 100ms, ttlMax: 100ms, acquireTimeout: 3s, retryDelay: 20ms, callTimeout: 40ms}
assumes: {steadyClocks: true}
duration: 410ms
recovery: 0s
core: all
network: {latency: {dist: lognormal, median: 2ms, p99: 20ms, max: 100ms}, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: lock, clients: 8, rate: 160, keys: 6, hold: 130ms, autoRenew: true, using: true, script: [{client: c8, f: use, key: c, at: 10ms, value: 1}, {client: c4, f: use, key: b, at: 30ms, value: 4}]}
faults: [{at: 310ms, for: 1s, label: nemesis 4, damage: recoverable, kill: {targets: [n1], storage: keep}}]
checks: [work-stops, mutual-exclusion, lock-usable, fencing, tokens-unique]
seeds: ["5"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: work-stops
