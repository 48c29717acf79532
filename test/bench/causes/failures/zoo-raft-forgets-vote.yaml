protocol: zoo/raft-forgets-vote
nodes: {node: 4}
options: {electionTimeout: 100ms, heartbeatInterval: 30ms, snapshotEntries: 4, batchEntriesMax: 1, inflightMax: 1}
duration: 880ms
recovery: 0s
temporary: [disk.sync]
core: majority
network: {latency: 8ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 400us, renames: atomic}
workload: {type: kv, clients: 1, rate: 60, keys: 2, script: []}
faults: [{at: 600ms, for: 1s, label: nemesis 13, damage: recoverable, kill: {targets: [n2], storage: keep}}, {at: 600ms, for: 100ms, label: nemesis 14, damage: recoverable, kill: {targets: [n3, n4, n1], storage: keep}}]
checks: [election-safety, leader-append-only, log-matching, entries-stay, leader-completeness, state-machine-safety, replies-current]
seeds: ["5"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: leader-completeness
