protocol: zoo/events-sent-again
nodes: {node: 1}
options: {partitions: 3, pollEventsMax: 5, sessionTimeout: 400ms, snapshotEntries: 40, attemptTimeout: 100ms}
duration: 100ms
recovery: 5.5s
core: majority
readBack: none
network: {latency: 2ms, loss: 1%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: {dist: lognormal, median: 1ms, p99: 10ms}, renames: atomic}
workload: {type: events, clients: 6, rate: 120, keys: 5}
faults: []
checks: [event-log, {never-decreases-while-up: {fields: machine.committed.*.*}}, state-machine-safety, leader-completeness]
seeds: ["2"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: event-log
