# yaml-language-server: $schema=./node_modules/skerry/schema.json
# Run it: skerry run

schema: 1
name: concurrent requests behave as if they came one at a time
machines:
  app:
    run: ./src/server.ts
    restart: 1s
    env:
      DATABASE_URL: postgres://postgres@db:5432/postgres
  db:
    service: postgres
    init:
      - npm run migrate
workload:
  model: self
  keys: 200 # the number of different values for {key}
  target: http://app:3000
  requests:
    post-products: { request: POST /products, json: { name: 'name-{key}' }, capture: { product_id: $.id } }
    post-product-deliveries: { request: 'POST /products/{product_id}/deliveries', json: { quantity: 1 } }
    get-products: GET /products

# Once this passes, enable the next line to find partial or lost writes after a crash:
# nemesis: { faults: [kill, restart, pause] }
