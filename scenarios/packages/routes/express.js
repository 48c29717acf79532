const { default: express } = await import(process.argv[2]);
const handle = (_, response) => response.json({});

const seats = express.Router().get('/', handle).put('/:seat', handle);
const admin = express().delete('/users/:id', handle);
const wrapped = express.Router().post('/jobs', handle);
express.Router().post('/unmounted', handle);

const Show = { type: 'object', properties: { title: { type: 'string' }, sequel: { $ref: '#/Show' } } };
const patch = {
  parameters: [{ name: 'showId', in: 'path', schema: { type: 'integer' } }],
  requestBody: { content: { 'application/json': { schema: { $ref: '#/Show' } } } },
};

express()
  .use('/v1.0', express.Router().use('/shows/:show/seats', seats).patch('/shows/:id', handle))
  .use(['/admin', '/staff'], admin)
  .use('/queue', (request, response, next) => wrapped(request, response, next))
  .use('/auth', (request, response) => response.sendStatus(request.path === '/sign-up/email' ? 400 : 404))
  .post(['/a', '/b'], handle)
  .get('/robots.txt', handle)
  .get('/docs-json', (_, response) =>
    response.json({
      openapi: '3.0.0',
      servers: [{ url: '/wrong' }],
      paths: { '/shows/{showId}': { patch, delete: {} }, '/shows/id': { patch } },
      Show,
    }),
  )
  .listen(3000);
