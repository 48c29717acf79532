protocol: zoo/leaderless-switches-at-once
nodes: {node: 4}
spares: 2
options: {callTimeout: 60ms, attemptTimeout: 200ms, requestTimeout: 1s, compactionRecords: 60}
assumes: {allServers: true}
duration: 3865.885ms
recovery: 0s
core: all
readBack: none
network: {latency: {dist: lognormal, median: 2ms, p99: 20ms, max: 200ms}, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: kv, clients: 15, rate: 100, keys: 5, gets: 5, cas: 0, writesUntil: 6s, script: [{client: c13, f: get, key: d, at: 350.755ms}, {client: c13, f: put, key: d, at: 1486.33ms, value: 13}, {client: c13, f: get, key: d, at: 2391.739ms}]}
faults: [{at: 2161.141ms, for: 4716.384ms, label: nemesis 8, damage: recoverable, members: {replace: [n2]}}]
checks: [linearizable, values-kept, majorities-store, takeover-complete, answers-current]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
