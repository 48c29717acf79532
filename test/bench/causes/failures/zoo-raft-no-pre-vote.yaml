protocol: zoo/raft-no-pre-vote
nodes: {node: 4}
options: {snapshotEntries: 5, attemptTimeout: 60ms}
duration: 8084.998ms
recovery: 0s
core: majority
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 5, rate: 60, keys: 2, script: [{client: c1, f: put, key: b, at: 3991.535ms, value: 33}]}
faults: [{at: 4642.532ms, for: 2942.466ms, label: nemesis 2, damage: recoverable, partition: random}]
checks: [election-safety, leader-append-only, log-matching, entries-stay, leader-completeness, state-machine-safety, replies-current, terms-bounded]
seeds: ["5"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: terms-bounded
