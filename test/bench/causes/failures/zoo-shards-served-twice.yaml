protocol: zoo/shards-served-twice
nodes: {node: 3}
options: {electionTimeout: 120ms, heartbeatInterval: 40ms, snapshotEntries: 20, requestTimeout: 1s, attemptTimeout: 80ms, shards: 3, groupTimeout: 120ms, lockTimeout: 50ms}
assumes: {allServers: true}
duration: 560ms
recovery: 0s
core: all
readBack: none
network: {latency: {dist: lognormal, median: 2ms, p99: 20ms, max: 200ms}, loss: 1%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: moving-shards, clients: 5, rate: 80, keys: 5, moves: 5, script: [{client: c3, f: transact, at: 18.363ms, value: [[w, a, 1]]}, {client: c2, f: transact, at: 33.248ms, value: [[r, a, null], [w, a, 2]]}, {client: c5, f: get, key: a, at: 113.328ms}, {client: c3, f: transact, at: 332.469ms, value: [[r, a, null], [w, a, 4]]}, {client: c2, f: transact, at: 384.441ms, value: [[r, a, null], [w, a, 5]]}, {client: c5, f: move, key: a, at: 417.278ms, value: 1}, {client: c2, f: transact, at: 419.727ms, value: [[r, a, null], [w, a, 7]]}, {client: c3, f: move, key: a, at: 444.18ms, value: 5}, {client: c2, f: transact, at: 477.135ms, value: [[r, a, null], [w, a, 8]]}, {client: c2, f: transact, at: 549.609ms, value: [[r, a, null], [w, a, 10]]}, {client: c2, f: transact, at: 591.583ms, value: [[w, a, 11]]}, {client: c2, f: transact, at: 729.088ms, value: [[r, a, null], [w, a, 12]]}]}
faults: []
checks: [transactions-linearizable]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: transactions-linearizable
