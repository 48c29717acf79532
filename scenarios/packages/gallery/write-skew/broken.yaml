schema: 1
name: REPEATABLE READ allows write skew
machines:
  db: { service: postgres, init: ./schema.sql }
  alice: { run: ./doctor.js }
  bob: { run: ./doctor.js }
duration: 1s
recovery: 100ms
expect: { verdict: failed, by: assertions, within: 20 }
