protocol: zoo/swim-returns-as-it-left
nodes: {node: 5}
spares: 3
options: {period: 100ms, pingTimeout: 30ms, suspicion: 400ms}
assumes: {allServers: true}
duration: 890ms
recovery: 0s
core: all
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: membership, clients: 1, rate: 50, keys: 5, script: []}
faults: [{at: 850ms, for: 1s, label: nemesis 2, damage: recoverable, members: {add: [n8]}}]
checks: [standing-never-goes-back, {deaths-found: {within: 2.5s}}]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: standing-never-goes-back
