protocol: zoo/saga-compensates-twice
nodes: {orchestrator: 1, service: 3}
options: {outcomesKept: 20, compactionRecords: 30, items: 400}
duration: 3.67s
recovery: 0s
core: all
network: {latency: {dist: lognormal, median: 6ms, p99: 60ms, max: 500ms}, loss: 0%, duplicate: 0%, reorder: {odds: 0%, by: {dist: uniform, min: 1ms, max: 10ms}}, links: []}
clocks: {skew: 0s}
disk: {read: 100us, write: 20us, sync: {dist: lognormal, median: 5ms, p99: 40ms}, renames: atomic}
workload: {type: book, clients: 9, rate: 80, keys: 5, stopAfter: 14s, script: [{client: c4, f: book, at: 200ms, value: [[s3, 35], [s1, 250], [s2, 110]]}, {client: c7, f: book, at: 230ms, value: [[s1, 150], [s2, 193], [s3, 326]]}, {client: c4, f: book, at: 460ms, value: [[s2, 180], [s3, 362], [s1, 304]]}, {client: c9, f: book, at: 710ms, value: [[s3, 24], [s1, 133], [s2, 165]]}, {client: c6, f: book, at: 1.65s, value: [[s3, 383], [s1, 179], [s2, 318]]}, {client: c9, f: book, at: 1.75s, value: [[s3, 25], [s1, 268], [s2, 51]]}, {client: c9, f: book, at: 2.03s, value: [[s2, 347], [s3, 39], [s1, 99]]}, {client: c4, f: book, at: 2.28s, value: [[s2, 338], [s3, 326], [s1, 157]]}, {client: c7, f: book, at: 2.32s, value: [[s2, 160], [s3, 151], [s1, 141]]}, {client: c9, f: book, at: 2.53s, value: [[s3, 288], [s1, 236], [s2, 260]]}, {client: c4, f: book, at: 2.53s, value: [[s1, 151], [s2, 372], [s3, 247]]}, {client: c7, f: book, at: 2.55s, value: [[s3, 80], [s1, 349], [s2, 112]]}, {client: c4, f: book, at: 2.94s, value: [[s3, 257], [s1, 47], [s2, 66]]}, {client: c7, f: book, at: 3.05s, value: [[s2, 327], [s3, 257], [s1, 88]]}, {client: c9, f: book, at: 3.11s, value: [[s1, 45], [s2, 11], [s3, 296]]}]}
faults: [{at: 2.6s, label: packet 2, packet: {targets: [o1], loss: 100%, duplicate: 0%, delay: 0s, message: submit, once: true, from: c7}}, {at: 3.5s, for: 100ms, label: nemesis 7, damage: recoverable, kill: {targets: [o1], storage: keep, afterEffects: [18]}}]
checks: [saga-order]
seeds: ["7"]
limits: {events: 5000000, instantEvents: 100000}
ties: fifo
atLeast: {operations: 0, overlapping: 0%, faults: 0}
regression: saga-order
