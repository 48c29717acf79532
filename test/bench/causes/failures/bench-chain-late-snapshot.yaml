protocol: ../../protocols/tuning/chain/protocol.ts
nodes: {master: 1, node: 3}
options: {bug: late-snapshot}
duration: 1.37s
recovery: 0s
core: all
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 100us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 1, rate: 50, keys: 5, script: [{client: c1, f: put, key: a, at: 1.22s, value: 1}, {client: c1, f: get, key: a, at: 1.35s}]}
faults: [{at: 50ms, label: fault 1, kill: {targets: [n3], storage: keep}, restartAfter: 1s}, {at: 1s, label: fault 2, packet: {targets: [n3], loss: 0%, duplicate: 100%, delay: 210ms, message: snapshot, once: true}}, {at: 1.1s, for: 1s, label: fault 3, partition: {one-way: {from: [n3], to: [m1]}}}]
checks: [linearizable]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
