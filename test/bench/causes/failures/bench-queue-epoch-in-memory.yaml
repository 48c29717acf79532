protocol: ../../protocols/tuning/queue/protocol.ts
nodes: {broker: 2, controller: 1}
options: {bug: epoch-in-memory}
duration: 2.55s
recovery: 0s
core: all
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 200us, sync: 1ms, renames: atomic}
workload: {type: events, clients: 2, rate: 50, keys: 5, script: [{client: c2, f: send, at: 1.9s, value: [[send, events/0, 1]]}, {client: c1, f: send, at: 2.4s, value: [[send, events/0, 2]]}]}
faults: [{at: 1s, for: 1.51s, label: fault 1, pause: {targets: [n1]}}, {at: 1.05s, for: 1.462s, label: fault 2, partition: {one-way: {from: [n2, c2], to: [n1]}}}, {at: 2.5s, label: fault 3, kill: {targets: [n2], storage: keep}, restartAfter: 1ms}]
checks: [event-log]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: event-log
