protocol: zoo/ids-share-worker
nodes: {node: 2}
options: {sequenceBits: 2}
duration: 320ms
recovery: 0s
core: majority
readBack: none
network: {latency: 1ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: ids, clients: 7, rate: 500, keys: 5, script: [{client: c7, f: generate, at: 300ms}, {client: c5, f: generate, at: 300ms}]}
faults: []
checks: [unique-ids]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: unique-ids
