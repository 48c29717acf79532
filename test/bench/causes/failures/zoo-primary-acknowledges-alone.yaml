protocol: zoo/primary-acknowledges-alone
nodes: {node: 3}
options: {heartbeatInterval: 40ms, failoverTimeout: 150ms, driftPpm: 400000, snapshotEntries: 4, attemptTimeout: 100ms}
duration: 1018.955ms
recovery: 0s
core: majority
network: {latency: 1ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 1, rate: 50, keys: 2, script: [{client: c1, f: cas, key: b, at: 800ms, value: [null, 22]}]}
faults: [{at: 800ms, label: majority 2, partition: {groups: [[n2, n3], [n1]]}}]
checks: [election-safety, one-vote, {never-decreases: {fields: follows}}, leader-append-only, log-matching, leader-completeness, entries-stay, state-machine-safety, lease-respected]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: leader-completeness
