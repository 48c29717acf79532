// Which addresses can be bound and reached.
const { once } = require('node:events');
const net = require('node:net');

const outcome = (emitter, event) =>
  once(emitter, event).then(
    () => event,
    ({ syscall, code }) => `${syscall} ${code}`,
  );

async function listen(...args) {
  const server = net.createServer();
  const result = await outcome(server.listen(...args), 'listening');
  server.close();
  return result;
}

async function connect(options) {
  const socket = net.connect(options);
  const result = await outcome(socket, 'connect');
  socket.destroy();
  return result;
}

(async () => {
  const server = net.createServer((socket) => console.log('from', socket.remoteAddress));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port, ...rest } = server.address();
  console.log(rest, port > 1024);
  for (const host of ['127.0.0.1', '0.0.0.0', '127.0.0.2', '192.0.2.1'])
    console.log(host, await listen(port, host));
  console.log(await connect({ port, host: '127.0.0.2' }));
  console.log(await connect({ port, host: '127.0.0.1', localAddress: '192.0.2.1' }));
  const lookup = (_name, _options, done) =>
    done(
      null,
      ['127.0.0.3', '127.0.0.1'].map((address) => ({ address, family: 4 })),
    );
  for (const options of [
    { host: '0.0.0.0' },
    { host: '127.0.0.1', localAddress: '127.0.0.5' },
    { host: 'both', lookup },
  ]) {
    const [result] = await Promise.all([connect({ port, ...options }), once(server, 'connection')]);
    console.log(result);
  }
  server.close();
  console.log(await connect({ port, host: '127.0.0.1' }));
})();
