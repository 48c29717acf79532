protocol: zoo/primary-unfenced
nodes: {node: 4}
options: {heartbeatInterval: 30ms, failoverTimeout: 120ms, snapshotEntries: 4, attemptTimeout: 60ms}
duration: 1.87s
recovery: 0s
core: majority
network: {latency: {dist: lognormal, median: 4ms, p99: 40ms, max: 300ms}, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 5, rate: 60, keys: 2, script: [{client: c5, f: get, key: b, at: 100ms}, {client: c5, f: put, key: a, at: 300ms, value: 1}]}
faults: []
checks: [{never-decreases: {fields: follows}}, leader-append-only, log-matching, leader-completeness, state-machine-safety]
seeds: [3+priorities]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: never-decreases
