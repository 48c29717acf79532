protocol: ../../protocols/tuning/chain/protocol.ts
nodes: {master: 1, node: 3}
options: {bug: lease-from-reply}
duration: 970ms
recovery: 0s
core: all
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 100us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 2, rate: 50, keys: 5, script: [{client: c2, f: get, key: a, at: 50ms}, {client: c1, f: put, key: a, at: 830ms, value: 1}, {client: c2, f: get, key: a, at: 950ms}]}
faults: [{at: 0s, label: fault 1, packet: {targets: [n3], loss: 0%, duplicate: 0%, delay: 450ms, once: true, from: m1}}, {at: 200ms, for: 1s, label: fault 2, partition: {one-way: {from: [n3], to: [m1]}}}]
checks: [linearizable]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
