protocol: ../../protocols/tuning/viewstamped/protocol.ts
nodes: {node: 3}
options: {bug: checkpoint-without-clients, checkpointEvery: 1}
duration: 400ms
recovery: 0s
core: majority
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 100us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 1, rate: 50, keys: 5, script: [{client: c1, f: cas, key: a, at: 100ms, value: [null, 1]}]}
faults: [{at: 0s, label: fault 1, packet: {targets: [c1], loss: 100%, duplicate: 0%, delay: 0s, once: true}}, {at: 300ms, label: fault 2, kill: {targets: [n1], storage: keep}, restartAfter: 10ms}]
checks: [linearizable]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
