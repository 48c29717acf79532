protocol: zoo/primary-forgets-former-members
nodes: {node: 3}
spares: 2
options: {acknowledgements: 1, heartbeatInterval: 30ms, failoverTimeout: 120ms, snapshotEntries: 10, batchCharactersMax: 50, requestTimeout: 500ms, attemptTimeout: 80ms}
duration: 4219.785ms
recovery: 0s
temporary: [disk.sync]
core: all
network: {latency: 8ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: {dist: exponential, mean: 13ms}, renames: atomic}
workload: {type: kv, clients: 1, rate: 60, keys: 2, script: []}
faults: [{at: 828.233ms, for: 740.794ms, label: majority 1, partition: {groups: [[n1, n3], [n2]]}}, {at: 828.233ms, for: 2891.552ms, label: nemesis 2, damage: recoverable, members: {replace: [n2]}}]
checks: [same-members, quorums-intersect, election-safety, {never-decreases: {fields: follows}}, leader-append-only, log-matching, leader-completeness, state-machine-safety]
seeds: ["4"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: leader-completeness
