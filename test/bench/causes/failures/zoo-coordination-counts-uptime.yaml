protocol: zoo/coordination-counts-uptime
nodes: {node: 3}
options: {electionTimeout: 120ms, heartbeatInterval: 40ms, snapshotEntries: 5, requestTimeout: 400ms, attemptTimeout: 80ms, historyMax: 300, driftPpm: 100000}
assumes: {steadyClocks: true}
duration: 460ms
recovery: 0s
temporary: [network.duplicate]
core: majority
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: coordinate, clients: 5, rate: 80, keys: 3, sessionTtl: 400ms, script: [{client: c5, f: open, at: 100ms}]}
faults: [{at: 300ms, for: 250ms, label: majority 3, partition: {groups: [[n1, n3], [n2]]}}]
checks: [session-lasts, {session-ends: {within: 2s}}, session-keys-deleted, election-safety, state-machine-safety]
seeds: ["7"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: session-lasts
