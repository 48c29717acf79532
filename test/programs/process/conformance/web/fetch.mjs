// Redirects, compression, streams, connections that are kept, and the errors of fetch.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { brotliCompressSync } from 'node:zlib';

const routes = {
  '/echo': async (request, response) => response.end(`${request.method} ${await text(request)}`),
  '/moved': (_, response) => response.writeHead(303, { location: '/echo' }).end(),
  '/loop': (_, response) => response.writeHead(302, { location: '/loop' }).end(),
  '/compressed': (_, response) =>
    response.writeHead(200, { 'content-encoding': 'br' }).end(brotliCompressSync('small')),
  '/headers': ({ headers: { host, ...others } }, response) => response.end(JSON.stringify(others)),
  '/broken': (request, response) => response.write('half', () => request.socket.end()),
  '/silent': () => {},
};
const server = createServer((request, response) => routes[request.url](request, response));
await once(server.listen(0, '127.0.0.1'), 'listening');
const origin = `http://127.0.0.1:${server.address().port}`;

async function show(path, init) {
  try {
    const response = await fetch(origin + path, init);
    console.log(path, response instanceof Response, response.redirected, await response.text());
  } catch (error) {
    console.log(path, error.name, error.message, error.cause?.code ?? error.cause?.message);
  }
}

await show('/echo', { method: 'PUT', body: new Blob(['one', 'two']).stream(), duplex: 'half' });
await show('/moved', { method: 'POST', body: 'dropped' });
for (const path of ['/loop', '/compressed', '/headers', '/broken']) await show(path);
await show('/silent', { signal: AbortSignal.timeout(20) });
server.close();
server.closeAllConnections();
await once(server, 'close');
await show('/refused', { signal: AbortSignal.abort() });
