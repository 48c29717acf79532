protocol: zoo/multi-primary-reuses-slots
nodes: {node: 2}
options: {exchangeInterval: 200ms, exchangeTimeout: 200ms, compactionRecords: 60}
assumes: {allServers: true}
duration: 100ms
recovery: 0s
temporary: [network.duplicate]
core: all
network: {latency: 1ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 2ms, renames: atomic}
workload: {type: objects, clients: 2, rate: 60, keys: 5, writesUntil: 5s, script: [{client: c2, f: add, key: a, at: 20ms, value: 2}, {client: c2, f: add, key: a, at: 90ms, value: 3}]}
faults: [{at: 30ms, for: 10ms, label: nemesis 1, damage: none, kill: {targets: [n2], storage: keep}}]
checks: [{agrees: {fields: content per received}}]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: agrees
