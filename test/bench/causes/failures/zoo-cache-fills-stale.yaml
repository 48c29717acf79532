protocol: zoo/cache-fills-stale
nodes: {cache: 1, store: 1}
options: {ttl: 1m, size: 100, leaseTtl: 600ms, feedInterval: 50ms, storeTimeout: 300ms, requestTimeout: 1.5s}
assumes: {maxDrift: 200000ppm}
duration: 970ms
recovery: 0s
core: all
network: {latency: {dist: lognormal, median: 20ms, p99: 300ms, max: 600ms}, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: cache, clients: 13, rate: 200, keys: 10, gets: 5, puts: 3, skewed: false, stopAfter: 5.5s, script: [{client: c10, f: put, key: e, at: 140ms, value: 7}, {client: c13, f: get, key: e, at: 720ms}, {client: c9, f: put, key: e, at: 880ms, value: 19}]}
faults: []
checks: [feed-durable, feed-applied, single-flight]
seeds: ["2"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: feed-applied
