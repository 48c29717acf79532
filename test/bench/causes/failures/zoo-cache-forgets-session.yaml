protocol: zoo/cache-forgets-session
nodes: {cache: 4, store: 1}
options: {strategy: write-through, ttl: 1m, size: 2, copies: 2, feedInterval: 300ms, storeTimeout: 150ms, attemptTimeout: 200ms}
assumes: {maxDrift: 200000ppm}
duration: 1.53s
recovery: 0s
core: all
readBack: none
network: {latency: 4ms, loss: 2%, duplicate: 2%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: cache, clients: 8, rate: 200, keys: 6, gets: 3, stopAfter: 5.5s, script: [{client: c2, f: put, key: d, at: 55.795ms, value: 2}, {client: c4, f: put, key: a, at: 70.336ms, value: 3}, {client: c7, f: put, key: e, at: 77.345ms, value: 5}, {client: c8, f: put, key: c, at: 81.204ms, value: 6}, {client: c2, f: get, key: a, at: 104.832ms}, {client: c8, f: get, key: a, at: 112.098ms}, {client: c7, f: get, key: a, at: 190.803ms}, {client: c8, f: put, key: c, at: 192.684ms, value: 11}, {client: c2, f: get, key: d, at: 213.36ms}, {client: c8, f: get, key: c, at: 228.13ms}, {client: c4, f: get, key: b, at: 266.939ms}, {client: c8, f: get, key: c, at: 280.695ms}, {client: c8, f: get, key: b, at: 344.182ms}, {client: c4, f: put, key: d, at: 344.417ms, value: 15}, {client: c2, f: put, key: a, at: 434.04ms, value: 16}, {client: c8, f: put, key: d, at: 462.324ms, value: 17}, {client: c8, f: get, key: a, at: 511.898ms}, {client: c7, f: get, key: c, at: 528.788ms}, {client: c2, f: get, key: c, at: 530.391ms}, {client: c7, f: put, key: d, at: 558.683ms, value: 18}, {client: c8, f: get, key: a, at: 579.247ms}, {client: c2, f: put, key: b, at: 590.167ms, value: 20}, {client: c2, f: put, key: a, at: 673.782ms, value: 22}, {client: c8, f: get, key: a, at: 677.943ms}, {client: c4, f: put, key: d, at: 680.582ms, value: 23}, {client: c2, f: put, key: e, at: 712.173ms, value: 25}, {client: c8, f: put, key: d, at: 726.581ms, value: 26}, {client: c7, f: get, key: e, at: 734.901ms}, {client: c4, f: put, key: a, at: 735.523ms, value: 27}, {client: c2, f: get, key: a, at: 764.043ms}, {client: c7, f: get, key: a, at: 775.198ms}, {client: c7, f: put, key: a, at: 811.711ms, value: 32}, {client: c2, f: get, key: e, at: 812.732ms}, {client: c8, f: get, key: f, at: 863.691ms}, {client: c4, f: put, key: b, at: 885.093ms, value: 38}, {client: c8, f: get, key: a, at: 893.195ms}, {client: c7, f: put, key: a, at: 895.704ms, value: 39}, {client: c2, f: put, key: b, at: 899.011ms, value: 41}, {client: c7, f: get, key: e, at: 938.321ms}, {client: c8, f: get, key: d, at: 956.718ms}, {client: c2, f: get, key: a, at: 956.827ms}, {client: c7, f: put, key: e, at: 977.384ms, value: 43}, {client: c8, f: get, key: a, at: 1017.934ms}, {client: c2, f: get, key: a, at: 1045.634ms}, {client: c7, f: get, key: a, at: 1053.857ms}, {client: c8, f: put, key: a, at: 1075.087ms, value: 46}]}
faults: []
checks: [feed-durable, feed-applied, monotonic-reads]
seeds: ["7"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: monotonic-reads
