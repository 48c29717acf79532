protocol: zoo/ids-counter-in-memory
nodes: {counter: 1}
options: {}
duration: 100ms
recovery: 0s
core: all
readBack: power-failure
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: ids, clients: 1, rate: 200, keys: 5, script: []}
faults: []
checks: [rising-ids]
seeds: ["2"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: rising-ids
