// json-server changes its data in one step, so no write is lost.
const { create, bodyParser, router } = require('json-server');

create()
  .use(bodyParser)
  .use(router({ bookings: [] }))
  .listen(8080);
