protocol: zoo/lock-forgets
nodes: {node: 1, resource: 1}
options: {ttl: 200ms, ttlMax: 200ms, acquireTimeout: 2s, retryDelay: 20ms, callTimeout: 60ms, persistence: every-second}
assumes: {steadyClocks: true}
duration: 550ms
recovery: 0s
core: all
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: lock, clients: 6, rate: 60, keys: 2, hold: 30ms, work: 40ms, ttlMax: 200ms, script: [{client: c3, f: acquire, key: a, at: 460ms}, {client: c6, f: acquire, key: a, at: 530ms}]}
faults: [{at: 400ms, for: 100ms, label: nemesis 1, damage: recoverable, kill: {targets: [n1], storage: keep, afterEffects: [17]}}]
checks: [mutual-exclusion, lock-usable, {lock-freed: {within: 400ms}}]
seeds: ["13"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: mutual-exclusion
