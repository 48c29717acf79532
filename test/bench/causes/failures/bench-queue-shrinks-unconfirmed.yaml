protocol: ../../protocols/tuning/queue/protocol.ts
nodes: {broker: 2, controller: 1}
options: {bug: shrinks-unconfirmed}
duration: 1.5s
recovery: 0s
core: all
network: {latency: 5ms, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 200us, sync: 1ms, renames: atomic}
workload: {type: events, clients: 2, rate: 50, keys: 5, script: [{client: c1, f: send, at: 760ms, value: [[send, events/0, 1]]}, {client: c2, f: send, at: 1.16s, value: [[send, events/0, 2]]}]}
faults: [{at: 200ms, label: fault 1, partition: {groups: [[n1], [n2, ctl1, c2]]}}]
checks: [event-log]
seeds: ["1"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: event-log
