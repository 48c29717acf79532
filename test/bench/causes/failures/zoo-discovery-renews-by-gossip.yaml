protocol: zoo/discovery-renews-by-gossip
nodes: {node: 2, instance: 3}
options: {ttl: 500ms, refreshInterval: 100ms, checkInterval: 100ms, attemptTimeout: 60ms, requestTimeout: 400ms, interval: 60ms}
assumes: {steadyClocks: true}
duration: 5365.885ms
recovery: 0s
core: all
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: requests, clients: 4, rate: 200, keys: 5, script: [{client: c4, f: request, at: 4579.885ms, value: 264}]}
faults: [{at: 3079.018ms, for: 1786.867ms, label: nemesis 10, damage: recoverable, kill: {targets: [i3], storage: lose-unsynced, afterEffects: [11]}}]
checks: [{dead-not-called: {within: 510ms}}]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: dead-not-called
