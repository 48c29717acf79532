protocol: ../../protocols/tuning/isr/protocol.ts
nodes: {controller: 1, broker: 2}
options: {bug: shrink-early}
assumes: {clientsStayUp: true, sequentialClients: true}
duration: 2.54s
recovery: 0s
core: all
network: {latency: 1ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 1, rate: 50, keys: 5, script: [{client: c1, f: put, key: a, at: 1s, value: 1}, {client: c1, f: get, key: a, at: 2.5s}]}
faults: [{at: 1s, label: fault 2, partition: {groups: [[b1], [b2]]}}, {at: 1s, label: fault 3, partition: {groups: [[b1], [k1]]}}, {at: 2s, label: fault 4, kill: {targets: [b1], storage: keep}}]
checks: [linearizable]
seeds: ["2"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
