protocol: zoo/multi-primary-forgets-former-members
nodes: {node: 1}
spares: 2
options: {exchangeInterval: 200ms, exchangeTimeout: 200ms, compactionRecords: 60}
assumes: {allServers: true}
duration: 6s
recovery: 5s
temporary: [network.reorder]
core: all
readBack: none
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: exponential, mean: 40ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: objects, clients: 5, rate: 60, keys: 2, writesUntil: 6s, script: [{client: c1, f: add, key: b, at: 3079.976ms, value: 2}, {client: c1, f: add, key: b, at: 3594.435ms, value: 4}, {client: c1, f: sum, key: b, at: 9441.029ms}]}
faults: [{at: 3544.596ms, for: 2455.404ms, label: nemesis 42, damage: none, members: {replace: [n1]}}]
checks: [updates-kept, {agrees: {fields: content per received}}]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: updates-kept
