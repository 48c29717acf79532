schema: 1
name: a lock expires while its holder is paused
machines:
  db: { service: postgres, init: ./schema.sql }
  cache: { service: redis }
  worker: { run: ./worker.js, count: 2 }
duration: 4s
recovery: 500ms
faults:
  - { at: 500ms, for: 1500ms, pause: { targets: [worker1] } }
  - { at: 2500ms, for: 1500ms, pause: { targets: [worker2] } }
expect: { verdict: failed, by: assertions, within: 20 }
