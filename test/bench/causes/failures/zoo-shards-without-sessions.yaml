protocol: zoo/shards-without-sessions
nodes: {node: 2}
options: {replicas: 2, electionTimeout: 120ms, heartbeatInterval: 40ms, snapshotEntries: 20, requestTimeout: 1s, attemptTimeout: 80ms, inflightMax: 1, shards: 3, groupTimeout: 120ms, lockTimeout: 50ms}
assumes: {allServers: true}
duration: 100ms
recovery: 4s
temporary: [disk.sync]
core: all
readBack: none
network: {latency: {dist: lognormal, median: 2ms, p99: 20ms, max: 200ms}, loss: 1%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 100ms, drift: 500ppm}
disk: {read: {dist: lognormal, median: 100us, p99: 1ms}, write: {dist: lognormal, median: 20us, p99: 200us}, sync: {dist: exponential, mean: 8ms}, renames: atomic}
workload: {type: moving-shards, clients: 5, rate: 250, keys: 2, moves: 5}
faults: [{at: 1us, for: 21408.173ms, label: overlap 1, partition: {groups: [[n2, c2, c4], [c1, c3, c5]]}}]
buggify: {active: 25%, fires: 25%}
checks: [transactions-linearizable]
seeds: ["3"]
limits: {events: 5000000, instantEvents: 100000}
ties: random
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: transactions-linearizable
