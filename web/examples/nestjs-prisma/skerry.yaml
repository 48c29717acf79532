# yaml-language-server: $schema=./node_modules/skerry/schema.json
# Run it: skerry run

schema: 1
name: concurrent requests behave as if they came one at a time
machines:
  app:
    run: ./src/main.ts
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
    post-events: { request: POST /events, json: { name: 'name-{key}', seats: 1 }, capture: { event_id: $.id } }
    post-event-bookings: { request: 'POST /events/{event_id}/bookings', json: { email: 'user{key}@example.com' } }
    get-event: 'GET /events/{event_id}'

# Once this passes, enable the next line to find partial or lost writes after a crash:
# nemesis: { faults: [kill, restart, pause] }
