import fastify from 'fastify';

const shows = async (app) => {
  app.addSchema({ $id: 'show', type: 'object', properties: { title: { type: 'string' } } });
  app.post('/', { schema: { body: { $ref: 'show#' } } }, () => ({}));
  app.get('/:id(^\\d+)', () => ({}));
  app.get('/files/*', () => ({}));
};
await fastify().register(shows, { prefix: '/api/shows' }).listen({ port: 3000, host: '0.0.0.0' });
