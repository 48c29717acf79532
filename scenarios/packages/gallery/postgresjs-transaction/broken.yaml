schema: 1
name: postgres.js 3.4.9 commits half of a transaction
about: https://github.com/porsager/postgres/pull/1215
machines:
  db: { service: postgres, init: ../../transfers/schema.sql }
  bank: { run: ./bank.js, args: [postgres-3.4] }
duration: 2s
recovery: 1s
faults:
  - { at: 500ms, kill: { targets: [db], storage: keep }, restartAfter: 100ms }
expect: { verdict: failed, by: assertions, within: 20 }
