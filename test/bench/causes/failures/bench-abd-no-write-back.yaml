protocol: ../../protocols/tuning/abd/protocol.ts
nodes: {node: 3}
options: {bug: no-write-back}
duration: 220ms
recovery: 0s
core: majority
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 100us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 3, rate: 50, keys: 5, script: [{client: c1, f: put, key: a, at: 100ms, value: 1}, {client: c2, f: get, key: a, at: 150ms}, {client: c3, f: get, key: a, at: 200ms}]}
faults: [{at: 112ms, label: fault 1, partition: {groups: [[c1], [n2, n3]]}}]
checks: [linearizable]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: random
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
