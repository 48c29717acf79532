schema: 1
name: a slow reader puts a stale value into the cache
machines:
  db: { service: postgres, init: ./schema.sql }
  cache: { service: redis }
  reader: { run: ./reader.js }
  writer: { run: ./writer.js }
duration: 2s
recovery: 100ms
faults:
  - { at: 100ms, slow: { targets: [reader], cost: { dist: exponential, mean: 10ms } } }
expect: { verdict: failed, by: assertions, within: 20 }
