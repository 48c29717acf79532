protocol: zoo/swim-probes-the-same-few
nodes: {node: 6}
options: {period: 100ms, pingTimeout: 30ms, suspicion: 400ms}
assumes: {allServers: true}
duration: 2.12s
recovery: 0s
core: all
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: membership, clients: 1, rate: 300, keys: 5, script: []}
faults: [{at: 100ms, for: 3s, label: nemesis 1, damage: recoverable, kill: {targets: [n6], storage: keep}}]
checks: [standing-never-goes-back, {deaths-found: {within: 2s}}]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: deaths-found
