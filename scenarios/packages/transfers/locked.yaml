schema: 1
name: transfers that lock their rows keep the total
machines:
  db: { service: postgres, init: ./schema.sql }
  cache: { service: redis, settings: { appendonly: yes } }
  bank: { run: ./bank.js, count: 3 }
duration: 3s
recovery: 1s
workload: { type: none, clients: 1 }
nemesis:
  faults: [kill, restart, pause, slow, clock, { kind: packet, variants: [reset] }]
  targets: [[db], [cache], one]
  every: { dist: exponential, mean: 400ms }
  lasts: { dist: uniform, min: 100ms, max: 500ms }
atLeast: { operations: 0 }
