schema: 1
name: postgres.js 3.4.9 never settles the queued queries of a transaction
about: https://github.com/porsager/postgres/issues/1186
machines:
  db: { service: postgres, init: ../../transfers/schema.sql }
  bank: { run: ./bank.js, args: [postgres-3.4] }
duration: 2s
recovery: 500ms
faults:
  - { at: 200ms, kill: { targets: [db], storage: keep }, restartAfter: 100ms }
expect: { verdict: failed, by: assertions, within: 20 }
