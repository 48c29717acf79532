protocol: zoo/discovery-counts-from-arrival
nodes: {node: 2, instance: 3}
options: {ttl: 500ms, refreshInterval: 100ms, checkInterval: 100ms, attemptTimeout: 60ms, requestTimeout: 400ms, interval: 60ms}
assumes: {steadyClocks: true}
duration: 5363.279ms
recovery: 0s
core: all
network: {latency: 2ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: requests, clients: 1, rate: 200, keys: 5, script: [{client: c1, f: request, at: 4594.107ms, value: 313}]}
faults: [{at: 260.021ms, for: 4146.733ms, label: nemesis 1, damage: recoverable, hold: {targets: [i3], release: at-once}}, {at: 3403.244ms, for: 1460.035ms, label: nemesis 10, damage: recoverable, kill: {targets: [i3], storage: keep}}]
checks: [{dead-not-called: {within: 510ms}}]
seeds: ["12"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: dead-not-called
