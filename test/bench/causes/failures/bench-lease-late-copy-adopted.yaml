protocol: ../../protocols/tuning/lease/protocol.ts
nodes: {node: 3}
options: {bug: late-copy-adopted}
duration: 2.51s
recovery: 0s
core: majority
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 200us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 2, rate: 50, keys: 5, script: [{client: c1, f: put, key: a, at: 610ms, value: 1}, {client: c2, f: get, key: a, at: 2.46s}]}
faults: [{at: 0s, label: fault 1, partition: {groups: [[n1], [n3]]}}, {at: 500ms, label: fault 2, packet: {targets: [n2], loss: 0%, duplicate: 100%, delay: 300ms, once: true, from: n1}}, {at: 700ms, label: fault 3, kill: {targets: [n1], storage: keep}}]
checks: [linearizable]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
