schema: 1
name: bookings in json-server
machines:
  api: ./json-server.cjs
workload:
  model: self
  target: http://api:8080
  routes: some
  ignore: [move.seat] # the response is written a moment after the change, and may show a later one
  variables: { seat: [1A, 1B] }
  requests:
    book: { request: POST /bookings, json: { seat: '{seat}', guest: '{client}' }, capture: { booking: $.id }, weight: 2 }
    move: { request: 'PATCH /bookings/{booking}', json: { seat: '{seat}' } }
    cancel: DELETE /bookings/{booking}
    one: GET /bookings/{booking}
    list: GET /bookings
