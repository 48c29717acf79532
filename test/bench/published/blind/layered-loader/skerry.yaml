machines:
  app: { run: ./app.js, count: 3 }
  redis: { service: redis }
  db: { service: postgres, init: ./schema.sql }
workload: { type: cache }
# The README promises that invalidations keep the instances in sync, without waiting for the time to live.
checks: [fresh-at-rest: { settle: 10s }, progress]
