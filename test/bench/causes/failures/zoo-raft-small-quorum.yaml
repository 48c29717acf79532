protocol: zoo/raft-small-quorum
nodes: {node: 5}
options: {snapshotEntries: 5, attemptTimeout: 60ms}
duration: 980ms
recovery: 0s
core: majority
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 1, rate: 60, keys: 2, script: [{client: c1, f: delete, key: a, at: 900ms}]}
faults: [{at: 800ms, for: 1s, label: nemesis 4, damage: recoverable, partition: {groups: [[n3, n5, n1], [n4, n2]]}}]
checks: [election-safety, leader-append-only, log-matching, entries-stay, leader-completeness, state-machine-safety, replies-current, terms-bounded]
seeds: ["3"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: leader-completeness
