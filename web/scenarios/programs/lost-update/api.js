// Bug: read-modify-write under a lock of this process only. FIXED=1 writes conditionally and retries.
import { createServer } from 'node:http';

const url = 'http://db:5984/stock';
let last = Promise.resolve();
const inTurn = (task) => (last = last.then(task, task));
async function add(amount) {
  for (;;) {
    const old = await fetch(url);
    const headers = process.env.FIXED ? { 'if-match': old.headers.get('etag') } : {};
    const written = await fetch(url, {
      method: 'PUT',
      headers,
      body: String(Number(await old.text()) + amount),
    });
    if (written.ok) return;
  }
}
createServer(async (request, response) => {
  try {
    if (request.method === 'GET') return response.end(await (await fetch(url)).text());
    await inTurn(() => add(Number(request.url.split('/').pop())));
    response.writeHead(204).end();
  } catch {
    response.writeHead(503).end();
  }
}).listen(8080);
