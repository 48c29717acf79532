protocol: zoo/election-leader-stays
nodes: {node: 3}
options: {electionTimeout: 100ms, heartbeatInterval: 30ms, attemptTimeout: 80ms, requestTimeout: 400ms}
duration: 470ms
recovery: 0s
core: all
network: {latency: 1ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: leader, clients: 1, rate: 100, keys: 5, script: []}
faults: [{at: 300ms, for: 1s, label: nemesis 3, damage: none, packet: {targets: [n2], loss: 30%, duplicate: 10%, delay: {dist: exponential, mean: 300ms}}}]
checks: [election-safety, one-vote, {agrees: {fields: leader per term}}, votes-count]
seeds: ["12"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: election-safety
