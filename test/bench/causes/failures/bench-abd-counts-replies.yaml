protocol: ../../protocols/tuning/abd/protocol.ts
nodes: {node: 3}
options: {bug: counts-replies}
duration: 530ms
recovery: 0s
core: majority
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 100us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 2, rate: 50, keys: 5, script: [{client: c1, f: put, key: a, at: 100ms, value: 1}, {client: c2, f: get, key: a, at: 500ms}]}
faults: [{at: 0s, label: fault 1, partition: {groups: [[c1, n1], [c2, n2, n3]]}}]
checks: [linearizable]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
