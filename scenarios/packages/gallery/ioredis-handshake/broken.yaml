schema: 1
name: ioredis 5.9.2 stops reconnecting
about: https://github.com/redis/ioredis/issues/2099
machines:
  cache: { service: redis }
  app: { run: ./app.js, args: [ioredis-5.9] }
duration: 4s
recovery: 7s
core: all
faults:
  - { at: 0s, packet: { targets: [cache], reset: 30% } }
expect: { verdict: failed, by: assertions, within: 20 }
