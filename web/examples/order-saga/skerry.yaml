# yaml-language-server: $schema=./node_modules/skerry/schema.json
schema: 1
name: an order is confirmed and paid once, or cancelled and free
machines:
  orders:
    run: ./src/orders.js
    restart: 1s
    env: { DATABASE_URL: postgres://postgres@orders-db, REDIS_URL: redis://queue }
  stock:
    run: ./src/stock.js
    restart: 1s
    env: { DATABASE_URL: postgres://postgres@stock-db }
  payments:
    run: ./src/payments.js
    restart: 1s
    env: { DATABASE_URL: postgres://postgres@payments-db }
  orders-db: { service: postgres, init: ./schemas/orders.sql }
  stock-db: { service: postgres, init: ./schemas/stock.sql }
  payments-db: { service: postgres, init: ./schemas/payments.sql }
  queue: { service: redis }
workload:
  model: self
  clients: 1
  requests:
    # No timer of these services is longer than a minute, so skerry need not wait the usual 20 for more work.
    order: { request: POST http://orders:3000/orders, background: 2m }
# Each of the three services may crash. For late replies and broken connections as well, write nemesis: {}.
nemesis: { faults: [kill], storage: [keep], targets: [[orders], [stock], [payments]] }
