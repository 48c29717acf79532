schema: 1
name: Prisma 7.8.0 acknowledges a write that it has not committed
about: https://github.com/prisma/orm/issues/29719
machines:
  db: { service: postgres, init: ../../transfers/schema.sql }
  app: { run: ./app.js, args: [prisma-7.8, prisma-adapter-pg-7.8] }
duration: 4s
recovery: 500ms
faults:
  - { at: 700ms, for: 3s, pause: { targets: [db] } }
expect: { verdict: failed, by: assertions, within: 20 }
