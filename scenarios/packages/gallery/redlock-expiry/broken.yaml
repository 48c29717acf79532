schema: 1
name: Redlock 5.0.0-beta.2 returns a lock that it takes for expired
about: https://github.com/mike-marcacci/node-redlock/issues/296
machines:
  cache: { service: redis }
  worker: { run: ./worker.js, count: 3 }
duration: 4s
recovery: 100ms
expect: { verdict: failed, by: assertions, within: 20 }
