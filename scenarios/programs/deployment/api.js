// Bug: closes its server on SIGTERM, while the load balancer still sends requests. FIXED=1 keeps serving for a while.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

let isStopping = false;

const server = createServer(async (request, response) => {
  if (isStopping) response.setHeader('connection', 'close');
  if (request.url === '/ready') return response.writeHead(isStopping ? 503 : 200).end();
  await sleep(20);
  return response.end('done');
});
server.keepAliveTimeout = 65_000;
server.listen(8080);

function closeAtOnce() {
  server.close(() => process.exit(0));
}

async function shutDown() {
  isStopping = true;
  await sleep(5000);
  server.close(() => process.exit(0));
}

process.on('SIGTERM', process.env.FIXED ? shutDown : closeAtOnce);
