protocol: zoo/tcc-reserves-late
nodes: {coordinator: 1, participant: 3}
options: {outcomesKept: 20, compactionRecords: 30, accounts: 6, reservationTtl: 1s}
duration: 550ms
recovery: 0s
core: all
network: {latency: {dist: lognormal, median: 8ms, p99: 300ms, max: 1s}, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 5ms, renames: atomic}
workload: {type: transfer, clients: 5, rate: 60, keys: 5, stopAfter: 16s, script: [{client: c2, f: transfer, at: 50ms, value: [p3/2, p1/2, 5]}, {client: c4, f: transfer, at: 120ms, value: [p3/3, p3/5, 7]}, {client: c3, f: transfer, at: 170ms, value: [p3/6, p3/1, 7]}, {client: c5, f: transfer, at: 180ms, value: [p3/2, p2/2, 9]}]}
faults: []
checks: [{in-doubt: {within: 2.5s}}, cancelled-for-good]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: cancelled-for-good
