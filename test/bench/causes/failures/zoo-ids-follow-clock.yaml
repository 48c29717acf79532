protocol: zoo/ids-follow-clock
nodes: {node: 2}
options: {sequenceBits: 2}
duration: 1009.022ms
recovery: 0s
core: majority
readBack: none
network: {latency: 1ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: ids, clients: 5, rate: 500, keys: 5, script: [{client: c5, f: generate, at: 940ms}, {client: c5, f: generate, at: 950ms}, {client: c5, f: generate, at: 960ms}, {client: c5, f: generate, at: 970ms}, {client: c5, f: generate, at: 990ms}, {client: c5, f: generate, at: 1s}]}
faults: [{at: 900ms, for: 1s, label: nemesis 10, damage: recoverable, clock: {targets: [n2], freeze: true}}]
checks: [unique-ids]
seeds: ["17"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: unique-ids
