// A server ends connections that are slow or idle.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';

async function attempt(name, options, request, afterAnswer = () => {}) {
  const server = createServer({ connectionsCheckingInterval: 10, ...options }, (incoming, response) => {
    incoming.resume().on('end', () => response.end());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const socket = connect(server.address().port, '127.0.0.1');
  socket.write(request);
  socket.once('readable', () => afterAnswer(server));
  const answer = await text(socket);
  const date = /^Date: (.*)/m.exec(answer)?.[1];
  console.log(name, answer.split('\r\n')[0], date && Math.abs(Date.now() - Date.parse(date)) < 30_000);
  server.close();
}

const whole = 'GET / HTTP/1.1\r\nHost: a\r\n\r\n';
await attempt('headers', { headersTimeout: 30 }, 'GET / HTTP/1.1\r\n');
await attempt('body', { requestTimeout: 30 }, 'PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nab');
await attempt('keep-alive', { keepAliveTimeout: 10 }, whole);
await attempt('idle', { keepAliveTimeout: 0 }, whole, (server) => server.closeIdleConnections());
