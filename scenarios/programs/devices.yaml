schema: 1
name: a device-data service composed of protocols
about: >
  Workers elect a leader, which assigns devices by consistent hashing. They count the readings of a device under a lock, and serve
  the latest one from the distributed cache. No reading may go uncounted.
machines:
  locks: { protocol: locks/raft, options: { ttl: 300ms } }
  cache: { protocol: caching, count: { cache: 2 } }
  workers: { protocol: ./devices/index.ts#devices }
duration: 6s
workload: { type: readings, clients: 4, rate: 30, keys: 2 }
faults:
  # Besides random faults: a worker is paused for longer than its lock lasts.
  - { when: { event: device locked, host: workers-w1 }, times: 1, for: 2s, pause: [workers-w1] }
nemesis: {}
atLeast: { operations: 20, faults: 1 }
