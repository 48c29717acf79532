protocol: zoo/raft-snapshots-without-sessions
nodes: {node: 3}
options: {electionTimeout: 100ms, heartbeatInterval: 30ms, snapshotEntries: 4, batchCharactersMax: 1000, attemptTimeout: 60ms}
duration: 930ms
recovery: 0s
core: all
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: exponential, mean: 100ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 8, rate: 300, keys: 2, script: [{client: c8, f: cas, key: b, at: 793ms, value: [null, 11]}, {client: c6, f: put, key: a, at: 812ms, value: 13}, {client: c8, f: put, key: b, at: 867ms, value: 15}, {client: c8, f: put, key: b, at: 896ms, value: 17}]}
faults: [{at: 41ms, for: 860ms, label: nemesis 1, damage: recoverable, kill: {targets: [n2], storage: keep, afterEffects: [14]}}]
checks: [same-members, election-safety, leader-append-only, log-matching, entries-stay, leader-completeness, state-machine-safety, replies-current]
seeds: ["6"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: state-machine-safety
