protocol: zoo/three-phase-commit-splits
nodes: {coordinator: 1, participant: 3}
options: {inquiryTimeout: 100ms, outcomesKept: 20, compactionRecords: 30, accounts: 6}
assumes: {synchrony: true}
duration: 420ms
recovery: 0s
core: all
network: {latency: 6ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 5ms, renames: atomic}
workload: {type: transfer, clients: 5, rate: 60, keys: 5, stopAfter: 14.5s, script: [{client: c5, f: transfer, at: 50ms, value: [p3/1, p2/5, 10]}]}
faults: [{at: 100ms, for: 1s, label: nemesis 1, damage: recoverable, partition: {groups: [[t1, p1, p3], [p2]]}}]
checks: [atomic-commitment]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: atomic-commitment
