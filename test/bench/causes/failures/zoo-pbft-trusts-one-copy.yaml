protocol: zoo/pbft-trusts-one-copy
nodes: {node: 4}
options: {viewTimeout: 150ms, viewTimeoutMax: 1s, statusInterval: 50ms, checkpointInterval: 10, attemptTimeout: 100ms}
assumes: {allServers: true}
duration: 1.53s
recovery: 0s
temporary: [network.reorder, disk.sync]
core: [n2, n3, n4]
network: {latency: {dist: lognormal, median: 2ms, p99: 15ms, max: 100ms}, loss: 0%, duplicate: 0%, reorder: {odds: 10%, by: {dist: exponential, mean: 40ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 2ms, renames: atomic}
workload: {type: kv, clients: 4, rate: 30, keys: 2, readers: 40, script: [{client: c3, f: get, key: b, at: 68.681ms}, {client: c1, f: get, key: a, at: 96.007ms}, {client: c4, f: get, key: b, at: 126.574ms}, {client: c2, f: get, key: a, at: 142.39ms}, {client: c2, f: get, key: b, at: 248.894ms}, {client: c1, f: get, key: b, at: 303.802ms}, {client: c2, f: get, key: b, at: 443.558ms}, {client: c4, f: get, key: a, at: 456.055ms}, {client: c3, f: put, key: a, at: 464.356ms, value: 1}, {client: c1, f: get, key: b, at: 619.558ms}, {client: c3, f: get, key: a, at: 669.046ms}, {client: c4, f: get, key: b, at: 731.784ms}, {client: c1, f: get, key: a, at: 732.614ms}, {client: c2, f: get, key: b, at: 828.584ms}, {client: c3, f: get, key: b, at: 861.137ms}, {client: c4, f: get, key: b, at: 874.958ms}, {client: c4, f: get, key: a, at: 971.705ms}, {client: c1, f: get, key: b, at: 1164.82ms}, {client: c2, f: get, key: a, at: 1177.891ms}, {client: c4, f: get, key: a, at: 1367.529ms}, {client: c3, f: get, key: b, at: 1379.068ms}]}
faults: [{at: 500ms, for: 900ms, label: fault 1, byzantine: {targets: [n1], deceived: [n4, n3, c1, c2]}}, {at: 882.034ms, for: 505.61ms, label: nemesis 3, damage: recoverable, packet: {targets: [n1], loss: 30%, duplicate: 10%, delay: {dist: exponential, mean: 300ms}}}, {at: 1227.565ms, label: starvation 3, packet: {targets: [n4], loss: 100%, duplicate: 0%, delay: 0s, message: commit}}, {at: 1.5s, for: 900ms, label: fault 1 for the time 2, byzantine: {targets: [n1], deceived: [n2, n4, c3, c2]}}]
checks: [state-machine-safety]
seeds: [3+priorities]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: state-machine-safety
