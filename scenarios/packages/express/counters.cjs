// A small Express service, for `npm run bench -- processes`.
const express = require('express');

const counters = new Map();
express()
  .use(express.json())
  .get('/counters/:name', (request, response) =>
    response.json({ value: counters.get(request.params.name) ?? 0 }),
  )
  .post('/counters/:name', (request, response) => {
    counters.set(request.params.name, (counters.get(request.params.name) ?? 0) + 1);
    response.json({ value: counters.get(request.params.name) });
  })
  .listen(8080);
