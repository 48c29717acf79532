protocol: zoo/leaderless-reads-unwritten
nodes: {node: 5}
options: {readRepair: false, attemptTimeout: 250ms, compactionRecords: 10}
assumes: {allServers: true}
duration: 1.35s
recovery: 0s
core: all
readBack: none
network: {latency: 1ms, loss: 1%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: {dist: lognormal, median: 4ms, p99: 200ms, max: 500ms}, renames: atomic}
workload: {type: kv, clients: 8, rate: 80, keys: 2, gets: 5, cas: 0, script: [{client: c4, f: get, key: a, at: 18.884ms}, {client: c1, f: get, key: b, at: 25.263ms}, {client: c4, f: get, key: b, at: 34.681ms}, {client: c2, f: get, key: b, at: 49.562ms}, {client: c8, f: get, key: a, at: 57.09ms}, {client: c6, f: put, key: b, at: 99.072ms, value: 1}, {client: c5, f: get, key: b, at: 176.972ms}, {client: c6, f: get, key: a, at: 203.354ms}, {client: c4, f: get, key: a, at: 235.729ms}, {client: c4, f: put, key: b, at: 245.305ms, value: 4}, {client: c1, f: get, key: a, at: 257.585ms}, {client: c4, f: get, key: a, at: 269.968ms}, {client: c8, f: put, key: b, at: 274.814ms, value: 5}, {client: c2, f: put, key: b, at: 278.532ms, value: 6}, {client: c2, f: get, key: b, at: 344.914ms}, {client: c6, f: get, key: b, at: 376.335ms}, {client: c5, f: put, key: b, at: 391.446ms, value: 7}, {client: c2, f: put, key: a, at: 400.495ms, value: 8}, {client: c4, f: put, key: b, at: 439.565ms, value: 9}, {client: c1, f: put, key: b, at: 456.448ms, value: 10}, {client: c8, f: put, key: b, at: 482.605ms, value: 11}, {client: c2, f: get, key: b, at: 520.339ms}, {client: c6, f: get, key: b, at: 576.465ms}, {client: c5, f: get, key: b, at: 666.238ms}, {client: c1, f: delete, key: a, at: 667.374ms}]}
faults: []
checks: [linearizable, stored-never-goes-back, hints-delivered]
seeds: ["4"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: linearizable
