protocol: zoo/cache-by-wall-clock
nodes: {cache: 1, store: 1}
options: {invalidation: none, ttl: 400ms, attemptTimeout: 200ms, requestTimeout: 1.5s}
assumes: {maxDrift: 1000ppm}
duration: 560ms
recovery: 0s
core: all
readBack: none
network: {latency: 4ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: cache, clients: 7, rate: 250, keys: 5, gets: 60, puts: 12, deletes: 2, invalidations: 1, script: [{client: c7, f: get, key: a, at: 10ms}, {client: c7, f: put, key: a, at: 110ms, value: 1}, {client: c1, f: get, key: a, at: 540ms}]}
faults: [{at: 400ms, for: 1s, label: fault 1, clock: {targets: [n1], offset: -2s}}]
checks: [fresh-as-promised]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: fresh-as-promised
