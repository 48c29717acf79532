protocol: zoo/cache-stampedes
nodes: {cache: 1, store: 1}
options: {strategy: read-through, ttl: 200ms, size: 100, storeTimeout: 150ms, requestTimeout: 1s}
assumes: {maxDrift: 1000ppm}
duration: 50ms
recovery: 0s
core: all
network: {latency: {dist: lognormal, median: 4ms, p99: 40ms, max: 300ms}, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 5ms, renames: atomic}
workload: {type: cache, clients: 8, rate: 300, keys: 4, gets: 9, puts: 1, script: [{client: c7, f: get, key: a, at: 20ms}, {client: c8, f: get, key: a, at: 30ms}]}
faults: []
checks: [single-flight, feed-durable, feed-applied]
seeds: ["8"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: single-flight
