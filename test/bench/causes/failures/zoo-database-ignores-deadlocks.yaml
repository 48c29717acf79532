protocol: zoo/database-ignores-deadlocks
nodes: {node: 1}
options: {transactionTimeout: 1s, attemptTimeout: 300ms}
duration: 1.07s
recovery: 0s
core: all
network: {latency: 3ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: {dist: lognormal, median: 1ms, p99: 10ms}, renames: atomic}
workload: {type: transfer, clients: 4, rate: 120, keys: 5, script: [{client: c1, f: transfer, at: 17ms, value: [account 3, account 4, 9]}, {client: c4, f: transfer, at: 47ms, value: [account 4, account 1, 7]}, {client: c3, f: transfer, at: 378ms, value: [account 4, account 3, 7]}]}
faults: [{at: 30ms, label: packet 1, packet: {targets: [c1], loss: 100%, duplicate: 0%, delay: 0s, message: lock answer, once: true, from: n1}}]
checks: [no-deadlock]
seeds: ["2"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: no-deadlock
