import { createServer } from 'node:http';
import pg from 'pg';

export const db = new pg.Pool({ connectionString: process.env.DATABASE_URL, idleTimeoutMillis: 0 });
db.on('error', (error) => console.error(error.message));

/** Serves routes such as `PUT /charges`. A handler gets the id that follows its path, and may return a body. */
export function serve(routes) {
  createServer(async ({ method, url }, response) => {
    const [, collection, id] = url.split('/');
    const handler = routes[`${method} /${collection}`];
    if (!handler) return response.writeHead(404).end();
    try {
      response.end(JSON.stringify(await handler(id)));
    } catch (error) {
      console.error(error.message);
      response.writeHead(503).end();
    }
  }).listen(3000);
}
