protocol: ../../protocols/tuning/chain/protocol.ts
nodes: {master: 1, node: 3}
options: {bug: reads-before-snapshot}
duration: 1.63s
recovery: 0s
core: all
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 100us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 2, rate: 50, keys: 5, script: [{client: c1, f: put, key: a, at: 1s, value: 1}, {client: c2, f: get, key: a, at: 1.6s}]}
faults: [{at: 100ms, label: fault 1, kill: {targets: [n3], storage: keep}, restartAfter: 1.4s}, {at: 1s, for: 1s, label: fault 2, partition: {groups: [[n2], [n3]]}}]
checks: [linearizable]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
