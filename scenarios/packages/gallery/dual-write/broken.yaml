schema: 1
name: a crash between two writes loses the second
machines:
  db: { service: postgres, init: ./schema.sql }
  queue: { service: redis }
  shop: { run: ./shop.js }
  auditor: { run: ./auditor.js }
duration: 1s
recovery: 500ms
core: all
faults:
  - { every: 300ms, kill: { targets: [shop], storage: keep }, restartAfter: 100ms }
expect: { verdict: failed, by: assertions, within: 20 }
