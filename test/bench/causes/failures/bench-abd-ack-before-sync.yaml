protocol: ../../protocols/tuning/abd/protocol.ts
nodes: {node: 3}
options: {bug: ack-before-sync}
duration: 430ms
recovery: 0s
core: majority
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 100us, sync: 20ms, renames: atomic}
workload: {type: kv, clients: 2, rate: 50, keys: 5, script: [{client: c1, f: put, key: a, at: 100ms, value: 1}, {client: c2, f: get, key: a, at: 112ms}, {client: c2, f: get, key: a, at: 400ms}]}
faults: [{at: 0s, for: 200ms, label: fault 3, partition: {groups: [[c2], [n3]]}}, {at: 112ms, label: fault 1, partition: {groups: [[c1], [n2, n3]]}}, {at: 120ms, label: fault 2, partition: {groups: [[c1], [n1]]}}, {at: 135ms, label: fault 4, kill: {targets: [n1], storage: keep}, restartAfter: 100ms}, {at: 400ms, label: fault 6, partition: {groups: [[c2], [n2]]}}]
checks: [linearizable]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
