// A Fastify service with answers that are compressed, redirected, late or missing.
import { setTimeout } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import Fastify from 'fastify';

const app = Fastify();
const body = { type: 'object', required: ['name'], properties: { name: { type: 'string' } } };

app.post('/greet', { schema: { body } }, async (request, reply) => {
  reply.header('content-encoding', 'gzip').type('application/json');
  return gzipSync(JSON.stringify({ greeting: `hello, ${request.body.name}` }));
});
app.post('/old', (_, reply) => reply.redirect('/greet', 307));
app.post('/late', () => setTimeout(5000, { greeting: 'sorry' }));

process.once('SIGTERM', () => app.close());
await app.listen({ port: 8080, host: '0.0.0.0' });
