protocol: zoo/redlock-by-wall-clock
nodes: {node: 5, resource: 1}
options: {ttl: 300ms, ttlMax: 300ms, acquireTimeout: 2s, retryDelay: 20ms, callTimeout: 60ms}
assumes: {steadyClocks: true}
duration: 1519.917ms
recovery: 0s
temporary: [network.reorder]
core: all
network: {latency: {dist: lognormal, median: 2ms, p99: 30ms, max: 300ms}, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: exponential, mean: 40ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: lock, clients: 6, rate: 60, keys: 2, hold: 50ms, work: 50ms, ttlMax: 300ms, script: [{client: c5, f: acquire, key: a, at: 275.816ms}, {client: c6, f: acquire, key: a, at: 494.211ms}, {client: c6, f: renew, key: a, at: 604.671ms}, {client: c6, f: renew, key: a, at: 774.637ms}, {client: c6, f: acquire, key: a, at: 1143.957ms}, {client: c5, f: acquire, key: a, at: 1186.955ms}, {client: c2, f: acquire, key: a, at: 1282.706ms}]}
faults: [{at: 1.4s, for: 1s, label: fault 1 for the time 13, clock: {targets: [n4], offset: 1s}}]
checks: [mutual-exclusion, lock-usable]
seeds: ["11"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: mutual-exclusion
