protocol: zoo/leaderless-never-repairs
nodes: {node: 2}
options: {replicas: 2, readLevel: one, writeLevel: one, timestamps: wall-clock, writeBack: false, hintedHandoff: false, antiEntropyInterval: 500ms, compactionRecords: 60}
assumes: {allServers: true}
duration: 996.56ms
recovery: 5s
core: all
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 5, rate: 50, keys: 2, cas: 0, writesUntil: 5s, script: [{client: c5, f: put, key: a, at: 700ms, value: 24}]}
faults: [{at: 700ms, for: 1s, label: nemesis 12, damage: none, disk: {targets: [n2], full: true}}]
checks: [stored-never-goes-back, hints-delivered, replicas-agree]
seeds: ["2"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: replicas-agree
