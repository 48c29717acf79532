protocol: zoo/primary-promised-by-too-few
nodes: {node: 5}
options: {acknowledgements: 1, reads: any, heartbeatInterval: 30ms, failoverTimeout: 120ms, snapshotEntries: 4, attemptTimeout: 80ms}
duration: 1.12s
recovery: 0s
core: all
network: {latency: 4ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 1, rate: 60, keys: 2, deletes: 0, script: [{client: c1, f: put, key: a, at: 100ms, value: 1}]}
faults: [{at: 0s, for: 1s, label: majority 2, partition: {groups: [[n3, n4, n5], [n1, n2, c1]]}}, {at: 900ms, label: majority 3, partition: {groups: [[n1, n2, n4], [n5, n3]]}}]
checks: [election-safety, {never-decreases: {fields: follows}}, leader-append-only, log-matching, leader-completeness, state-machine-safety]
seeds: ["3"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: leader-completeness
