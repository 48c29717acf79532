protocol: zoo/shards-founded-again
nodes: {node: 3}
spares: 2
options: {electionTimeout: 120ms, heartbeatInterval: 40ms, snapshotEntries: 20, requestTimeout: 1s, attemptTimeout: 80ms, shards: 3, groupTimeout: 120ms, lockTimeout: 50ms}
assumes: {allServers: true}
duration: 630ms
recovery: 0s
core: all
readBack: none
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: moving-shards, clients: 3, rate: 80, keys: 4, script: [{client: c3, f: transact, at: 100ms, value: [[w, a, 6], [w, b, 5]]}, {client: c3, f: get, key: a, at: 600ms}]}
faults: [{at: 0s, for: 1s, label: nemesis 3, damage: none, members: {replace: [n3]}}]
checks: [transactions-linearizable]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: transactions-linearizable
