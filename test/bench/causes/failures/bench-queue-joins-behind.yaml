protocol: ../../protocols/tuning/queue/protocol.ts
nodes: {broker: 2, controller: 1}
options: {bug: joins-behind}
duration: 2.06s
recovery: 0s
core: all
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 200us, sync: 1ms, renames: atomic}
workload: {type: events, clients: 2, rate: 50, keys: 5, script: [{client: c1, f: send, at: 820ms, value: [[send, events/0, 1]]}, {client: c2, f: send, at: 2s, value: [[send, events/0, 2]]}]}
faults: [{at: 200ms, for: 650ms, label: fault 1, pause: {targets: [n2]}}, {at: 900ms, label: fault 2, partition: {groups: [[n1], [n2]]}}, {at: 1s, label: fault 3, kill: {targets: [n1], storage: keep}, restartAfter: 2s}]
checks: [event-log]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: event-log
