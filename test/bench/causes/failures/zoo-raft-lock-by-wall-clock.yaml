protocol: zoo/raft-lock-by-wall-clock
nodes: {node: 3, resource: 1}
options: {electionTimeout: 120ms, heartbeatInterval: 40ms, requestTimeout: 300ms, attemptTimeout: 60ms, ttl: 400ms, ttlMax: 400ms, driftPpm: 100000, acquireTimeout: 2s, retryDelay: 30ms, callTimeout: 60ms}
assumes: {steadyClocks: true}
duration: 330ms
recovery: 0s
core: [n1, n2, r1]
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: lock, clients: 2, rate: 50, keys: 5, hold: 30ms, work: 30ms, fair: true, script: [{client: c2, f: acquire, key: a, at: 100ms}]}
faults: [{at: 300ms, for: 1s, label: fault 1, clock: {targets: [n3], offset: 5s}}]
checks: [mutual-exclusion, lock-usable, holder-named, lock-kept, tokens-unique, fencing, no-overtaking, election-safety, state-machine-safety]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: lock-kept
