protocol: ../../protocols/tuning/multi-paxos/protocol.ts
nodes: {node: 3}
options: {bug: learns-any-ballot}
duration: 4.51s
recovery: 0s
core: majority
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 200us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 3, rate: 50, keys: 5, script: [{client: c1, f: put, key: a, at: 490ms, value: 1}, {client: c2, f: put, key: b, at: 980ms, value: 2}, {client: c3, f: get, key: b, at: 4.48s}]}
faults: [{at: 500ms, for: 2s, label: fault 1, partition: {groups: [[n1], [n2, n3, c2]]}}, {at: 1s, for: 1s, label: fault 2, pause: {targets: [n1]}}, {at: 3s, label: fault 3, partition: {isolate: [n3]}}]
checks: [linearizable]
seeds: ["5"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
