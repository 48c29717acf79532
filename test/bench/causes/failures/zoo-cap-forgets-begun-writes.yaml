protocol: zoo/cap-forgets-begun-writes
nodes: {node: 2}
options: {}
duration: 1504.793ms
recovery: 0s
core: all
readBack: none
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 2, rate: 50, keys: 2, script: [{client: c2, f: put, key: a, at: 460ms, value: 5}, {client: c1, f: get, key: a, at: 1.48s}]}
faults: [{at: 400ms, for: 300ms, label: majority 2, partition: {groups: [[n2], [n1]]}}]
checks: [linearizable]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
