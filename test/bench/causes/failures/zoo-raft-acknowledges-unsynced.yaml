protocol: zoo/raft-acknowledges-unsynced
nodes: {node: 1}
options: {electionTimeout: 100ms, heartbeatInterval: 30ms, snapshotEntries: 4}
duration: 980ms
recovery: 0s
core: majority
network: {latency: 4ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 20ms, renames: atomic}
workload: {type: kv, clients: 3, rate: 60, keys: 2, script: [{client: c3, f: put, key: a, at: 700ms, value: 5}, {client: c1, f: cas, key: b, at: 800ms, value: [null, 8]}]}
faults: [{at: 800ms, for: 100ms, label: nemesis 3, damage: none, kill: {targets: [n1], storage: lose-unsynced, afterEffects: [9]}}]
checks: [election-safety, leader-append-only, log-matching, entries-stay, leader-completeness, state-machine-safety, replies-current]
seeds: ["2"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: entries-stay
