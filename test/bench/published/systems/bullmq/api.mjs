import { createServer } from 'node:http';
import { Queue } from 'bullmq';

const queue = new Queue('jobs', { connection: { host: 'redis' } }).on('error', () => {});
createServer((request, response) => {
  const delay = Number(new URL(request.url, 'http://api').searchParams.get('delay'));
  queue.add('job', {}, { delay }).then(
    () => response.writeHead(201).end(),
    () => response.writeHead(503).end(),
  );
}).listen(8080);
