// Turns HTTP requests into gRPC calls with a deadline.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import grpc from '@grpc/grpc-js';
import { Counter } from './counter-service.js';

const counter = new Counter('counter:50051', grpc.credentials.createInsecure(), {
  'grpc.keepalive_time_ms': 1000,
  'grpc.keepalive_timeout_ms': 1000,
  'grpc.max_reconnect_backoff_ms': 1000,
});
const options = () => ({ deadline: Date.now() + 800 });

const calls = {
  '/add': async (value) => (await promisify(counter.add).call(counter, { value }, options())).value,
  // Pipes one stream into another; both are larger than a window of HTTP/2.
  '/sum': (value) =>
    new Promise((resolve, reject) => {
      const sum = counter.sum(options(), (error, answer) => (error ? reject(error) : resolve(answer.value)));
      counter.count({ value }, options()).on('error', reject).pipe(sum);
    }),
};

createServer(async (request, response) => {
  try {
    response.end(String(await calls[request.url](Number(await text(request)))));
  } catch (error) {
    response.writeHead(503).end(grpc.status[error.code]);
  }
}).listen(8080);
