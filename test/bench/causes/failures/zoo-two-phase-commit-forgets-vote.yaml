protocol: zoo/two-phase-commit-forgets-vote
nodes: {coordinator: 1, participant: 3}
options: {outcomesKept: 20, compactionRecords: 30, accounts: 6}
duration: 1s
recovery: 0s
core: all
network: {latency: {dist: lognormal, median: 6ms, p99: 50ms, max: 300ms}, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 5ms, renames: atomic}
workload: {type: transfer, clients: 2, rate: 60, keys: 5, stopAfter: 14.5s, script: [{client: c2, f: transfer, at: 700ms, value: [p1/2, p3/3, 2]}]}
faults: [{at: 770ms, for: 100ms, label: nemesis 10, damage: recoverable, kill: {targets: [p1], storage: lose-all}}]
checks: [atomic-commitment, in-doubt, {log-bounded: {records: 300}}]
seeds: ["4"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: atomic-commitment
