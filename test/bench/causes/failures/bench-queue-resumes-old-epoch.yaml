protocol: ../../protocols/tuning/queue/protocol.ts
nodes: {broker: 2, controller: 1}
options: {bug: resumes-old-epoch}
duration: 2.51s
recovery: 0s
core: all
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 200us, sync: 1ms, renames: atomic}
workload: {type: events, clients: 2, rate: 50, keys: 5, script: [{client: c1, f: send, at: 460ms, value: [[send, events/0, 1]]}, {client: c2, f: send, at: 660ms, value: [[send, events/0, 2]]}, {client: c2, f: poll, at: 2.46s, value: [[poll]]}]}
faults: [{at: 465.1ms, label: fault 1, kill: {targets: [n1], storage: lose-unsynced}, restartAfter: 10ms}, {at: 1s, label: fault 3, kill: {targets: [n1], storage: keep}}]
checks: [event-log]
seeds: ["2"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: event-log
