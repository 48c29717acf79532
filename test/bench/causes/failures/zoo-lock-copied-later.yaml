protocol: zoo/lock-copied-later
nodes: {node: 2, sentinel: 1, resource: 1}
options: {ttl: 800ms, ttlMax: 800ms, acquireTimeout: 2s, retryDelay: 20ms, callTimeout: 60ms, pingInterval: 40ms, downAfter: 150ms}
assumes: {steadyClocks: true}
duration: 90ms
recovery: 0s
core: [n1, n2, s1, r1]
network: {latency: 1ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: lock, clients: 1, rate: 60, keys: 5, hold: 100ms, work: 30ms, script: []}
faults: []
checks: [mutual-exclusion, lock-usable, lock-kept, holder-named, fencing, changes-stored, {lock-freed: {within: 1s}}]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: changes-stored
