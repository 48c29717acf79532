protocol: zoo/primary-session-forgets-reads
nodes: {node: 3}
options: {reads: any, heartbeatInterval: 40ms, failoverTimeout: 150ms, snapshotEntries: 4, attemptTimeout: 100ms}
duration: 930ms
recovery: 0s
core: majority
readBack: none
network: {latency: 3ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 4, rate: 60, keys: 2, deletes: 0, script: [{client: c4, f: get, key: b, at: 600ms}, {client: c2, f: put, key: b, at: 700ms, value: 11}, {client: c4, f: get, key: b, at: 900ms}, {client: c4, f: get, key: b, at: 900ms}]}
faults: [{at: 600ms, for: 1s, label: nemesis 3, damage: recoverable, partition: {groups: [[n3], [n1]]}}]
checks: [election-safety, {never-decreases: {fields: follows}}, log-matching, leader-completeness, state-machine-safety, monotonic-reads]
seeds: ["11"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: monotonic-reads
