protocol: zoo/leaderless-without-dots
nodes: {node: 1}
spares: 1
options: {replicas: 1, conflict: siblings, writeBack: false, antiEntropyInterval: 500ms, handoffInterval: 400ms, compactionRecords: 10}
assumes: {allServers: true}
duration: 220ms
recovery: 0s
core: all
readBack: none
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: siblings, clients: 6, rate: 50, keys: 2, writesUntil: 5s, script: [{client: c4, f: put, key: b, at: 100ms, value: {value: 1, over: []}}, {client: c6, f: put, key: b, at: 100ms, value: {value: 2, over: []}}, {client: c5, f: get, key: b, at: 200ms}]}
faults: []
checks: [siblings-kept]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: siblings-kept
