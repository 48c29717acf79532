protocol: zoo/leaderless-forgets-early
nodes: {node: 4}
spares: 1
options: {readRepair: false, antiEntropyInterval: 2s, handoffInterval: 2s, tombstoneGrace: 500ms, callTimeout: 30ms, attemptTimeout: 70ms, requestTimeout: 150ms, compactionRecords: 40}
assumes: {allServers: true}
duration: 1.61s
recovery: 0s
core: all
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: {dist: lognormal, median: 3ms, p99: 40ms, max: 60ms}, renames: atomic}
workload: {type: kv, clients: 6, rate: 140, keys: 5, gets: 10, cas: 0, deletes: 3, script: [{client: c4, f: delete, key: a, at: 500ms}, {client: c6, f: delete, key: a, at: 600ms}]}
faults: []
checks: [stored-never-goes-back, values-kept, majorities-store, takeover-complete, answers-current]
seeds: ["23"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: stored-never-goes-back
