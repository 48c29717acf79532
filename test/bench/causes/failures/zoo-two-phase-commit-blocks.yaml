protocol: zoo/two-phase-commit-blocks
nodes: {coordinator: 1, participant: 2}
options: {outcomesKept: 20, compactionRecords: 30, accounts: 6}
duration: 5.72s
recovery: 0s
core: all
network: {latency: 6ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 5ms, renames: atomic}
workload: {type: transfer, clients: 6, rate: 60, keys: 5, stopAfter: 14.5s, script: [{client: c6, f: transfer, at: 680ms, value: [p1/6, p2/2, 5]}, {client: c2, f: transfer, at: 5.7s, value: [p1/4, p2/6, 4]}]}
faults: [{at: 700ms, for: 1s, label: nemesis 3, damage: recoverable, kill: {targets: [t1], storage: keep}}]
checks: [atomic-commitment, in-doubt, {log-bounded: {records: 300}}]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: in-doubt
