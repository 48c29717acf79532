protocol: ../../protocols/tuning/lease/protocol.ts
nodes: {node: 3}
options: {bug: dirty-read}
duration: 2.55s
recovery: 0s
core: majority
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 200us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 2, rate: 50, keys: 5, script: [{client: c1, f: put, key: a, at: 1s, value: 1}, {client: c2, f: get, key: a, at: 1s}, {client: c2, f: get, key: a, at: 2.5s}]}
faults: [{at: 1s, label: fault 1, partition: {groups: [[n1, c1], [n2, n3]]}}]
checks: [linearizable]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
