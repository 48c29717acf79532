# yaml-language-server: $schema=./node_modules/skerry/schema.json
# Run it: skerry run

schema: 1
name: concurrent requests behave as if they came one at a time
machines:
  app:
    run: ./src/api.js
    restart: 1s
    env:
      DATABASE_URL: postgres://postgres@db:5432/postgres
      PAYMENTS_URL: https://payments.example.com
      REDIS_URL: redis://cache:6379
  db:
    service: postgres
    init:
      - ./migrations
  cache:
    service: redis
  # Added by hand: the worker, and a mock of the payment provider.
  worker:
    run: npm run worker
    restart: 1s
    env:
      DATABASE_URL: postgres://postgres@db:5432/postgres
      PAYMENTS_URL: http://payments
      REDIS_URL: redis://cache:6379
  payments:
    routes:
      POST /charges: { status: 201 }
workload:
  model: self
  keys: 8 # the number of different values for {key}
  target: http://app:3000
  requests:
    # Added by hand: `background` says that the work goes on after the response.
    post-orders: { request: POST /orders, json: { amount: 1 }, background: true }
    get-orders: GET /orders

# Once this passes, enable the next line to find partial or lost writes after a crash:
# nemesis: { faults: [kill, restart, pause] }
