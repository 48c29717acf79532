protocol: ../../protocols/tuning/multi-paxos/protocol.ts
nodes: {node: 3}
options: {snapshotEvery: 3, bug: install-clears-log}
duration: 13005.771ms
recovery: 0s
core: majority
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 200us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 3, rate: 50, keys: 5, script: [{client: c1, f: put, key: a, at: 3384.57ms, value: 1}, {client: c2, f: put, key: a, at: 3384.57ms, value: 2}, {client: c3, f: put, key: a, at: 3384.57ms, value: 3}, {client: c1, f: put, key: b, at: 3834.571ms, value: 4}, {client: c2, f: get, key: b, at: 8970.771ms}]}
faults: [{at: 3384.57ms, for: 450ms, label: fault 1, partition: {groups: [[n1], [n2]]}}, {at: 3834.57ms, label: fault 2, partition: {groups: [[n1], [n3]]}}]
checks: [linearizable]
seeds: ["3"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
