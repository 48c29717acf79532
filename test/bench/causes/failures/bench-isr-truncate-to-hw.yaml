protocol: ../../protocols/tuning/isr/protocol.ts
nodes: {controller: 1, broker: 2}
options: {bug: truncate-to-hw}
assumes: {clientsStayUp: true, sequentialClients: true}
duration: 6567.309ms
recovery: 0s
core: all
network: {latency: 1ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 1, rate: 50, keys: 5, script: [{client: c1, f: put, key: a, at: 2493.828ms, value: 1}, {client: c1, f: get, key: a, at: 5013.309ms}]}
faults: [{at: 2538.828ms, label: fault 3, kill: {targets: [b2], storage: keep}, restartAfter: 1ms}, {at: 2538.829ms, label: fault 4, kill: {targets: [b1], storage: keep}}]
checks: [linearizable]
seeds: ["3"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
