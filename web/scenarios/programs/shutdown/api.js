// Bug: exits on SIGTERM while requests are under way. FIXED=1 waits for them.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const server = createServer(async (_, response) => {
  await sleep(200);
  response.end('done');
}).listen(8080);

process.on('SIGTERM', () => {
  if (process.env.FIXED) server.close(() => process.exit(0));
  else process.exit(0);
});
