protocol: zoo/ids-wrap-sequence
nodes: {node: 3}
options: {sequenceBits: 2}
duration: 1.01s
recovery: 0s
core: majority
readBack: none
network: {latency: 1ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: ids, clients: 4, rate: 500, keys: 5, script: [{client: c4, f: generate, at: 100ms}, {client: c4, f: generate, at: 100ms}, {client: c4, f: generate, at: 300ms}, {client: c4, f: generate, at: 300ms}, {client: c4, f: generate, at: 300ms}, {client: c4, f: generate, at: 300ms}, {client: c4, f: generate, at: 400ms}, {client: c4, f: generate, at: 400ms}, {client: c4, f: generate, at: 400ms}, {client: c4, f: generate, at: 700ms}, {client: c4, f: generate, at: 700ms}, {client: c4, f: generate, at: 900ms}, {client: c4, f: generate, at: 1s}, {client: c4, f: generate, at: 1s}, {client: c4, f: generate, at: 1s}]}
faults: [{at: 400ms, for: 100ms, label: nemesis 4, damage: recoverable, kill: {targets: [n3], storage: keep}}]
checks: [unique-ids]
seeds: ["29"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: unique-ids
