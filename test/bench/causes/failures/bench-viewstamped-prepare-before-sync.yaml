protocol: ../../protocols/tuning/viewstamped/protocol.ts
nodes: {node: 3}
options: {bug: prepare-before-sync}
duration: 1.58s
recovery: 0s
core: majority
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 100us, sync: 5ms, renames: atomic}
workload: {type: kv, clients: 2, rate: 50, keys: 5, script: [{client: c1, f: put, key: b, at: 120ms, value: 1}, {client: c2, f: put, key: a, at: 200ms, value: 2}, {client: c2, f: get, key: a, at: 1.5s}]}
faults: [{at: 130ms, label: fault 1, kill: {targets: [n1], storage: keep}, restartAfter: 10ms}, {at: 1s, label: fault 2, kill: {targets: [n1], storage: keep}}]
checks: [linearizable]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
