// Backpressure, and the options of sockets and servers.
const { AsyncLocalStorage } = require('node:async_hooks');
const { once } = require('node:events');
const net = require('node:net');
const { pair, sleep, story } = require('./_pair.cjs');

async function backpressure() {
  const [client, server] = await pair({ pauseOnConnect: true });
  let isWritten = false;
  client.end(Buffer.alloc(40e6), () => {
    isWritten = true;
  });
  await sleep(20);
  console.log('paused', isWritten, server.bytesRead, client.bytesWritten);
  let largest = 0;
  server.on('data', ({ length }) => {
    largest = Math.max(largest, length);
  });
  await Promise.all([once(server.resume(), 'end'), once(client, 'finish')]);
  console.log('resumed', isWritten, server.bytesRead, largest);
}

async function ownBuffer() {
  const pieces = [];
  const onread = {
    buffer: Buffer.alloc(4),
    callback: (count, buffer) => pieces.push(buffer.toString('utf8', 0, count)),
  };
  const [client, server] = await pair({}, { onread });
  server.end('0123456789');
  await once(client, 'close');
  console.log(pieces);
}

async function timeoutAndSignal() {
  const controller = new AbortController();
  const storage = new AsyncLocalStorage();
  const [client, server] = await storage.run('context', () =>
    pair({}, { timeout: 20, signal: controller.signal }),
  );
  client.on('data', () => console.log('data in', storage.getStore()));
  server.write('x');
  await Promise.all([once(client, 'data'), once(client, 'timeout')]);
  controller.abort();
  console.log(await Promise.all([story(client), story(server)]));
}

async function maxConnections() {
  const server = net.createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
  server.maxConnections = 1;
  await once(server, 'listening');
  const connect = () => net.connect(server.address().port, '127.0.0.1');
  const first = connect();
  await once(server, 'connection');
  const [[{ remoteAddress }], told] = await Promise.all([once(server, 'drop'), story(connect())]);
  console.log('dropped', remoteAddress, told);
  first.destroy();
  server.close();
}

(async () => {
  for (const step of [backpressure, ownBuffer, timeoutAndSignal, maxConnections]) await step();
})();
