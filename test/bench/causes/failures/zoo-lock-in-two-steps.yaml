protocol: zoo/lock-in-two-steps
nodes: {node: 1, resource: 1}
options: {ttl: 200ms, ttlMax: 200ms, acquireTimeout: 2s, retryDelay: 20ms, callTimeout: 60ms}
assumes: {steadyClocks: true}
duration: 3342.234ms
recovery: 0s
core: all
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: lock, clients: 5, rate: 60, keys: 2, hold: 30ms, work: 40ms, script: [{client: c5, f: acquire, key: a, at: 1418.233ms}]}
faults: [{at: 1418.234ms, for: 1.424s, label: nemesis 34, damage: recoverable, pause: {targets: [c5]}}]
checks: [mutual-exclusion, lock-usable, fencing, tokens-unique, {lock-freed: {within: 400ms}}]
seeds: ["2"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: lock-freed
