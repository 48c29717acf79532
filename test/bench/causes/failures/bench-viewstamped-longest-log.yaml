protocol: ../../protocols/tuning/viewstamped/protocol.ts
nodes: {node: 3}
options: {bug: longest-log}
duration: 2.07s
recovery: 0s
core: majority
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 100us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 3, rate: 50, keys: 5, script: [{client: c1, f: put, key: b, at: 100ms, value: 1}, {client: c2, f: put, key: b, at: 100ms, value: 2}, {client: c3, f: put, key: a, at: 600ms, value: 3}, {client: c3, f: get, key: a, at: 2s}]}
faults: [{at: 0s, for: 1s, label: fault 1, partition: {groups: [[n1, c1, c2], [n2, n3, c3]]}}, {at: 900ms, label: fault 2, kill: {targets: [n2], storage: keep}}]
checks: [linearizable]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
