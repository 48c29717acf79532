protocol: zoo/two-phase-commit-denies-commit
nodes: {coordinator: 1, participant: 3}
options: {outcomesKept: 20, compactionRecords: 30, accounts: 6}
duration: 280ms
recovery: 0s
core: all
network: {latency: 6ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 5ms, renames: atomic}
workload: {type: transfer, clients: 4, rate: 60, keys: 5, stopAfter: 14.5s, script: [{client: c4, f: transfer, at: 20ms, value: [p1/5, p3/5, 4]}]}
faults: [{at: 60ms, for: 1s, label: nemesis 1, damage: recoverable, kill: {targets: [p3], storage: keep}}]
checks: [atomic-commitment, in-doubt, {log-bounded: {records: 300}}]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: atomic-commitment
