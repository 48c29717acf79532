protocol: zoo/multi-primary-never-exchanges
nodes: {node: 3}
options: {conflict: siblings, exchangeInterval: 200ms, exchangeTimeout: 200ms, compactionRecords: 60}
assumes: {allServers: true}
duration: 806.485ms
recovery: 4s
core: all
readBack: none
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: siblings, clients: 4, rate: 50, keys: 2, writesUntil: 5s, script: [{client: c4, f: put, key: a, at: 400ms, value: {value: 81, over: [18]}}, {client: c3, f: get, key: a, at: 4.5s}]}
faults: [{at: 0s, for: 1s, label: nemesis 8, damage: none, partition: {groups: [[n2, n1], [n3]]}}]
checks: [{siblings-kept: {settle: 2s}}, {agrees: {fields: content per received}}]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: siblings-kept
