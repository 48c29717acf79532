const { once } = require('node:events');
const net = require('node:net');

/** Both ends of a connection. */
exports.pair = async (serverOptions = {}, clientOptions = {}) => {
  const server = net.createServer(serverOptions).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = net.connect({ port: server.address().port, host: '127.0.0.1', ...clientOptions });
  const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
  server.close();
  return [client, accepted];
};

/** What a socket emits until it is closed. */
exports.story = (socket) =>
  new Promise((resolve) => {
    const events = [];
    socket.on('data', (data) => events.push(`data ${data}`));
    socket.on('error', ({ syscall, code }) => events.push(`${syscall} ${code}`));
    socket.on('end', () => events.push('end'));
    socket.on('close', (hadError) => resolve([...events, `close ${hadError}`].join(', ')));
  });

exports.sleep = require('node:timers/promises').setTimeout;
