schema: 1
name: a worker of BullMQ 6.1.2 takes no jobs after an outage
about: https://github.com/taskforcesh/bullmq/issues/4585
machines:
  cache: { service: redis }
  app: { run: ./app.js, args: [bullmq-6.1] }
duration: 12s
recovery: 50s
core: all
faults:
  - { at: 1s, kill: { targets: [cache], storage: keep }, restartAfter: 10s }
expect: { verdict: failed, by: assertions, within: 20 }
