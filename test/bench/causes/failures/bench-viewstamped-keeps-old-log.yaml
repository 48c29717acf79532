protocol: ../../protocols/tuning/viewstamped/protocol.ts
nodes: {node: 3}
options: {bug: keeps-old-log}
duration: 3.28s
recovery: 0s
core: majority
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 100us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 2, rate: 50, keys: 5, script: [{client: c1, f: put, key: b, at: 100ms, value: 1}, {client: c2, f: put, key: a, at: 600ms, value: 2}, {client: c2, f: get, key: a, at: 3.2s}]}
faults: [{at: 0s, for: 500ms, label: fault 1, partition: {groups: [[n1], [n2, n3]]}}, {at: 200ms, label: fault 2, partition: {groups: [[c1], [n1, n2, n3]]}}, {at: 2s, label: fault 3, kill: {targets: [n2], storage: keep}, restartAfter: 600ms}, {at: 3s, label: fault 4, kill: {targets: [n3], storage: keep}}]
checks: [linearizable]
seeds: ["7"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
