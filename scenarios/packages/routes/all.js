// Several frameworks in one process. The first gets its port, and the others any free one.
import { Server } from 'node:net';

await import('./mounted.js');
const { listen } = Server.prototype;
Server.prototype.listen = function (...args) {
  return listen.call(this, 0, ...args.filter((arg) => typeof arg === 'function'));
};
for (const file of ['fastify.js', 'koa.js', 'hapi.js', 'nest.ts']) await import(`./${file}`);
