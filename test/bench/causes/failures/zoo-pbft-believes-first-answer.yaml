protocol: zoo/pbft-believes-first-answer
nodes: {node: 4}
options: {viewTimeout: 150ms, statusInterval: 50ms, checkpointInterval: 10, attemptTimeout: 100ms}
assumes: {allServers: true}
duration: 1.01s
recovery: 0s
core: majority
readBack: none
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 5, rate: 40, keys: 2, script: [{client: c2, f: put, key: a, at: 595.088ms, value: 22}, {client: c1, f: get, key: b, at: 815.733ms}, {client: c2, f: put, key: b, at: 889.831ms, value: 32}, {client: c1, f: get, key: a, at: 977.793ms}]}
faults: [{at: 713.653ms, for: 450ms, label: fault 1 for the time 2, byzantine: {targets: [n1], deceived: [n4, n3, c5, c3, c1]}}]
checks: [state-machine-safety, linearizable]
seeds: ["4"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
