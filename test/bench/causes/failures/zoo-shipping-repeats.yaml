protocol: zoo/shipping-repeats
nodes: {node: 1, shop: 1, worker: 2, depot: 1}
options: {partitions: 3, pollEventsMax: 5, sessionTimeout: 400ms, requestTimeout: 400ms, attemptTimeout: 60ms}
duration: 6s
recovery: 6s
core: all
network: {latency: 2ms, loss: 0%, duplicate: 2%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: 1ms, renames: atomic}
workload: {type: shipped-orders, clients: 5, rate: 60, keys: 5, stopAfter: 7s, script: [{client: c5, f: place, at: 6375.716ms, value: [313, false]}, {client: c5, f: place, at: 6387.332ms, value: [315, true]}, {client: c5, f: place, at: 6484.239ms, value: [321, true]}, {client: c5, f: place, at: 6646.187ms, value: [327, true]}, {client: c5, f: place, at: 6772.225ms, value: [334, true]}]}
faults: []
checks: [orders-shipped-once, {never-decreases-while-up: {fields: machine.committed.*.*}}]
seeds: ["6"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: orders-shipped-once
