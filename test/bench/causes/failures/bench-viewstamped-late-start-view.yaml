protocol: ../../protocols/tuning/viewstamped/protocol.ts
nodes: {node: 3}
options: {bug: late-start-view}
duration: 2.24s
recovery: 0s
core: majority
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 100us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 1, rate: 50, keys: 5, script: [{client: c1, f: put, key: a, at: 500ms, value: 1}, {client: c1, f: get, key: a, at: 2s}]}
faults: [{at: 0s, for: 1s, label: fault 1, partition: {isolate: [n1]}}, {at: 0s, label: fault 2, packet: {targets: [n3], loss: 0%, duplicate: 100%, delay: 400ms, message: startView, once: true}}, {at: 800ms, label: fault 3, kill: {targets: [n2], storage: keep}}]
checks: [linearizable]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
