protocol: zoo/cache-ages-from-fill
nodes: {cache: 3, store: 1}
options: {invalidation: none, ttl: 400ms, attemptTimeout: 200ms, requestTimeout: 1.5s}
assumes: {maxDrift: 1000ppm}
duration: 5s
recovery: 3s
temporary: [disk.sync]
core: all
readBack: none
network: {latency: {dist: lognormal, median: 4ms, p99: 40ms, max: 300ms}, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 13ms, renames: atomic}
workload: {type: cache, clients: 8, rate: 250, keys: 5, gets: 60, puts: 12, deletes: 2, invalidations: 1, script: [{client: c5, f: get, key: b, at: 29ms}, {client: c8, f: get, key: a, at: 38ms}, {client: c5, f: get, key: b, at: 794ms}, {client: c8, f: get, key: a, at: 819ms}, {client: c8, f: get, key: a, at: 1.408s}, {client: c5, f: get, key: a, at: 1.424s}, {client: c6, f: get, key: c, at: 1.518s}, {client: c5, f: get, key: c, at: 1.633s}, {client: c5, f: get, key: b, at: 1.766s}, {client: c5, f: get, key: a, at: 2.327s}, {client: c5, f: get, key: a, at: 4.676s}, {client: c5, f: get, key: b, at: 7.146s}, {client: c5, f: get, key: c, at: 7.157s}, {client: c1, f: put, key: c, at: 7.175s, value: 37}, {client: c6, f: get, key: c, at: 7.654s}]}
faults: []
checks: [fresh-as-promised]
seeds: ["19"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: fresh-as-promised
