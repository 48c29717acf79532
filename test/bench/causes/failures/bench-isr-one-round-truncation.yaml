protocol: ../../protocols/tuning/isr/protocol.ts
nodes: {controller: 1, broker: 2}
options: {bug: one-round-truncation}
assumes: {clientsStayUp: true, sequentialClients: true}
duration: 4.04s
recovery: 0s
core: all
network: {latency: 1ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 2, rate: 50, keys: 5, script: [{client: c1, f: put, key: a, at: 1s, value: 1}, {client: c2, f: put, key: b, at: 1.1s, value: 2}, {client: c1, f: get, key: a, at: 4s}]}
faults: [{at: 1s, for: 1s, label: fault 2, partition: {groups: [[b1], [b2]]}}, {at: 1.03s, label: fault 3, kill: {targets: [b1], storage: keep}, restartAfter: 1ms}, {at: 1.2s, label: fault 4, kill: {targets: [b2], storage: keep}, restartAfter: 1ms}, {at: 3s, label: fault 5, kill: {targets: [b1], storage: keep}, restartAfter: 1ms}]
checks: [linearizable]
seeds: ["2"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
