protocol: zoo/raft-counts-learners
nodes: {node: 3}
spares: 3
options: {electionTimeout: 80ms, heartbeatInterval: 25ms, snapshotEntries: 20, requestTimeout: 500ms, attemptTimeout: 60ms}
duration: 8623.279ms
recovery: 0s
core: all
network: {latency: 3ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 4, rate: 60, keys: 2, script: [{client: c2, f: get, key: b, at: 6901.664ms}, {client: c2, f: put, key: a, at: 7775.123ms, value: 70}]}
faults: [{at: 3778.233ms, label: fault 1 for the time 3, members: {addLearner: [n4]}}, {at: 7633.08ms, for: 490.199ms, label: nemesis 4, damage: recoverable, partition: {groups: [[n4, n6, n3, n5, c1, c2, c3, c4], [n2, n1]]}}]
checks: [same-members, election-safety, leader-append-only, log-matching, entries-stay, leader-completeness, state-machine-safety, quorums-intersect, replies-current, reads-confirmed]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: leader-completeness
