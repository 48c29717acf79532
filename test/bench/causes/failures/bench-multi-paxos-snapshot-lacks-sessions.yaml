protocol: ../../protocols/tuning/multi-paxos/protocol.ts
nodes: {node: 3}
options: {snapshotEvery: 1, bug: snapshot-lacks-sessions}
duration: 2.51s
recovery: 0s
core: majority
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 200us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 2, rate: 50, keys: 5, script: [{client: c1, f: put, key: a, at: 480ms, value: 1}, {client: c2, f: get, key: a, at: 530ms}, {client: c2, f: put, key: a, at: 580ms, value: 2}, {client: c2, f: get, key: a, at: 2.48s}]}
faults: [{at: 500ms, for: 1s, label: fault 1, partition: {groups: [[c1], [n1, n2, n3]]}}, {at: 1s, label: fault 4, kill: {targets: [n1], storage: keep}, restartAfter: 1ms}]
checks: [linearizable]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
