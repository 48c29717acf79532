protocol: ../../protocols/tuning/chain/protocol.ts
nodes: {master: 1, node: 3}
options: {bug: retry-answered-early}
duration: 420ms
recovery: 0s
core: all
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 100us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 1, rate: 50, keys: 5, script: [{client: c1, f: put, key: a, at: 100ms, value: 1}, {client: c1, f: get, key: a, at: 400ms}]}
faults: [{at: 0s, for: 1s, label: fault 1, partition: {groups: [[n2], [n3]]}}]
checks: [linearizable]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
