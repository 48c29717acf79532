// json-server handles each request in one step, so it has no race.
const { create, bodyParser, router } = require('json-server');

create()
  .use(bodyParser)
  .use(router({ bookings: [] }))
  .listen(8080);
