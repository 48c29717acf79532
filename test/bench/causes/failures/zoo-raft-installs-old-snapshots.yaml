protocol: zoo/raft-installs-old-snapshots
nodes: {node: 5}
options: {electionTimeout: 100ms, heartbeatInterval: 30ms, snapshotEntries: 4, batchCharactersMax: 1000, attemptTimeout: 60ms}
duration: 940ms
recovery: 0s
core: all
network: {latency: {dist: lognormal, median: 2ms, p99: 30ms, max: 400ms}, loss: 0%, duplicate: 20%, reorder: {odds: 0%, by: {dist: exponential, mean: 100ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 8, rate: 300, keys: 2, script: [{client: c3, f: get, key: b, at: 11.094ms}, {client: c7, f: get, key: a, at: 12.452ms}, {client: c3, f: get, key: a, at: 233.884ms}, {client: c3, f: get, key: a, at: 436.227ms}, {client: c3, f: get, key: b, at: 496.256ms}, {client: c7, f: get, key: a, at: 571.103ms}, {client: c3, f: get, key: a, at: 582.363ms}, {client: c3, f: put, key: b, at: 619.239ms, value: 3}, {client: c7, f: put, key: b, at: 631.397ms, value: 4}, {client: c7, f: put, key: a, at: 659.129ms, value: 5}, {client: c3, f: delete, key: b, at: 674.84ms}, {client: c3, f: get, key: b, at: 745.641ms}, {client: c3, f: put, key: b, at: 786.181ms, value: 10}, {client: c7, f: get, key: b, at: 849.416ms}, {client: c3, f: cas, key: a, at: 871.792ms, value: [null, 16]}, {client: c7, f: put, key: b, at: 1893.812ms, value: 20}, {client: c7, f: get, key: a, at: 1933.357ms}, {client: c7, f: put, key: b, at: 1960.353ms, value: 23}, {client: c3, f: put, key: b, at: 1981.789ms, value: 25}, {client: c7, f: get, key: a, at: 2147.06ms}, {client: c7, f: get, key: a, at: 2184.127ms}]}
faults: [{at: 40.894ms, for: 857.225ms, label: nemesis 1, damage: recoverable, kill: {targets: [n5, n2], storage: torn, afterEffects: [1, 14]}}]
checks: [same-members, election-safety, leader-append-only, log-matching, entries-stay, leader-completeness, state-machine-safety, replies-current]
seeds: ["4"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: entries-stay
