protocol: zoo/redlock-forgets
nodes: {node: 3, resource: 1}
options: {ttl: 300ms, ttlMax: 300ms, acquireTimeout: 2s, retryDelay: 20ms, callTimeout: 60ms}
assumes: {steadyClocks: true}
duration: 170ms
recovery: 0s
core: all
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: lock, clients: 6, rate: 60, keys: 2, hold: 50ms, work: 50ms, ttlMax: 300ms, script: [{client: c3, f: acquire, key: b, at: 60ms}, {client: c6, f: acquire, key: b, at: 150ms}]}
faults: [{at: 0s, label: message 10, packet: {targets: [n1], loss: 0%, duplicate: 0%, delay: 0s, message: acquire, once: true, held: true, from: c3}}, {at: 100ms, for: 10ms, label: message 14, damage: recoverable, kill: {targets: [n3], storage: keep}}]
checks: [mutual-exclusion, lock-usable]
seeds: ["5"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: mutual-exclusion
