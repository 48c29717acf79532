schema: 1
name: bookings that lock their show
machines:
  api: { run: ./api.js, args: [lock], env: { DATABASE_URL: 'postgres://postgres@db/postgres' } }
  db: { service: postgres, init: ./schema.sql }
workload:
  model: self
  target: http://api:8080
  setup:
    - { request: POST /shows, json: { seats: 1 }, capture: { show: $.id } }
  requests:
    book:
      request: POST /shows/{show}/bookings
      json: { guest: '{client}' }
      capture: { booking: $.id }
      weight: 2
    cancel: DELETE /bookings/{booking}
    list: GET /bookings
