import { serve } from '@hono/node-server';
import { Hono } from 'hono';

const handle = (context) => context.json({});
export const shows = new Hono().post('/', handle).get('/:id{[0-9]+}', handle).onError(handle);
const app = new Hono()
  .basePath('/api')
  .use('/private', (_, next) => next())
  .route('/shows', shows);
serve({ fetch: app.fetch, port: 3000 });
