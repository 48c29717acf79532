// Serves the functions of broken.js or fixed.js, which the pages about bursts, limits and start-up quote.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const { addNote, join, limited, migrate } = await import(`./${process.argv[2]}.js`);
const routes = {
  '/notes': () => addNote('hello'),
  '/members': () => join(1),
  '/exports': () => limited(() => sleep(20)),
};

await migrate();
createServer(async (request, response) => {
  response.statusCode = (await routes[request.url]().catch(() => 500)) ?? 200;
  response.end();
}).listen(80);
