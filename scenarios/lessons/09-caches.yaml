schema: 1
name: a stale set
about: >
  A client misses, reads the old value from the store, and is paused. Another one writes, and invalidates the key in the
  cache, which has no entry for it. Then the first client sets the old value, which nothing will ever invalidate
  (Nishtala et al., Scaling Memcache at Facebook, NSDI 2013, §3.2.1).
protocol: zoo/cache-fills-stale
nodes: { cache: 1, store: 1 }
options: { strategy: cache-aside, invalidation: feed, ttl: 60s, leaseTtl: 2s, storeTimeout: 1s, attemptTimeout: 1s }
duration: 3s
recovery: 100ms
core: all
network: { latency: 20ms }
disk: { write: 0ms, sync: 1ms }
workload:
  type: cache
  clients: 2
  keys: 1
  script:
    - { client: c2, at: 300ms, f: put, key: x, value: 1 }
    - { client: c1, at: 600ms, f: get, key: x }
    - { client: c2, at: 750ms, f: put, key: x, value: 2 }
    - { client: c1, at: 2s, f: get, key: x }
faults:
  - { when: { event: lease granted }, after: 50ms, for: 400ms, pause: { targets: [c1] } }
checks: [{ cache-coherent: { settle: 0s } }]
seeds: [1]
expect: { verdict: failed, by: cache-coherent, within: 1 }
