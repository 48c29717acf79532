protocol: ../../protocols/tuning/lease/protocol.ts
nodes: {node: 3}
options: {lease: 800ms, renewal: 20ms, callTimeout: 100ms, bug: grant-forgotten}
duration: 1.51s
recovery: 0s
core: majority
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 200us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 2, rate: 50, keys: 5, script: [{client: c2, f: put, key: a, at: 890ms, value: 1}, {client: c1, f: get, key: a, at: 1.49s}]}
faults: [{at: 0s, label: fault 1, partition: {groups: [[n1], [n3]]}}, {at: 900ms, label: fault 2, partition: {groups: [[n1], [n2]]}}, {at: 1s, label: fault 3, kill: {targets: [n2], storage: keep}, restartAfter: 1ms}]
checks: [linearizable]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
