protocol: zoo/coordination-watches-from-now
nodes: {node: 2}
options: {electionTimeout: 120ms, heartbeatInterval: 40ms, snapshotEntries: 20, requestTimeout: 400ms, attemptTimeout: 80ms, historyMax: 300, driftPpm: 100000}
assumes: {steadyClocks: true}
duration: 770ms
recovery: 0s
core: majority
readBack: none
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: coordinate, clients: 5, rate: 80, keys: 3, sessionTtl: 400ms, script: [{client: c1, f: watch, at: 10ms}, {client: c3, f: watch, at: 510ms}, {client: c1, f: open, at: 530ms}, {client: c1, f: watch, at: 700ms}]}
faults: []
checks: [watch-complete, session-lasts, {session-ends: {within: 2s}}, session-keys-deleted, election-safety, state-machine-safety]
seeds: ["6"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: watch-complete
