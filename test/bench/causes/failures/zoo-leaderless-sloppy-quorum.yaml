protocol: zoo/leaderless-sloppy-quorum
nodes: {node: 5}
options: {readRepair: false, attemptTimeout: 250ms, compactionRecords: 10}
assumes: {allServers: true}
duration: 1.01s
recovery: 0s
core: all
readBack: none
network: {latency: 1ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 4ms, renames: atomic}
workload: {type: kv, clients: 4, rate: 80, keys: 2, gets: 5, cas: 0, script: [{client: c2, f: get, key: b, at: 270ms}, {client: c2, f: get, key: b, at: 470ms}, {client: c4, f: put, key: b, at: 470ms, value: 14}]}
faults: [{at: 170ms, for: 800ms, label: nemesis 2, damage: recoverable, partition: {isolate: [n3]}}, {at: 500ms, label: packet 1, packet: {targets: [n2], loss: 100%, duplicate: 0%, delay: 0s, message: get, once: true, from: c2}}]
checks: [linearizable, stored-never-goes-back, hints-delivered]
seeds: ["2"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
