schema: 1
name: a stale set
about: >
  After a cache miss, a client reads the old value from the store and is paused. Another client writes a new value and
  invalidates the key, which is not in the cache yet. The first client then resumes and caches the old value, which
  nothing will ever invalidate. A lease prevents this, because the invalidation voids its token (Nishtala et al.,
  Scaling Memcache at Facebook, NSDI 2013, §3.2.1).
protocol: zoo/cache-fills-stale
nodes: { cache: 1, store: 1 }
options: { strategy: cache-aside, invalidation: feed, ttl: 60s, leaseTtl: 2s, storeTimeout: 1s, attemptTimeout: 1s }
duration: 4s
recovery: 1s
core: all
network: { latency: 10ms }
workload:
  type: cache
  clients: 3
  keys: 1
  script:
    - { client: c2, at: 1s, f: put, key: a, value: 1 }
    - { client: c1, at: 1500ms, f: get, key: a }
    - { client: c2, at: 1600ms, f: put, key: a, value: 2 }
    - { client: c3, at: 3s, f: get, key: a }
faults:
  - { at: 1555ms, for: 500ms, pause: { targets: [c1] } }
checks: [{ cache-coherent: { settle: 0s } }]
seeds: [1]
expect: { verdict: failed, by: cache-coherent }
