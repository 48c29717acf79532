protocol: zoo/pbft-counts-any-vote
nodes: {node: 4}
options: {viewTimeout: 150ms, statusInterval: 50ms, checkpointInterval: 10, attemptTimeout: 100ms}
assumes: {allServers: true}
duration: 540ms
recovery: 0s
core: majority
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 5, rate: 40, keys: 2, script: [{client: c5, f: cas, key: b, at: 500ms, value: [1, 10]}]}
faults: [{at: 500ms, for: 1s, label: fault 1, byzantine: {targets: [n1], deceived: [n3, n4, c4, c5, c2]}}]
checks: [state-machine-safety]
seeds: ["5"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: state-machine-safety
