// The ways in which a connection ends.
const { once } = require('node:events');
const { pair, sleep, story } = require('./_pair.cjs');

const cases = {
  async 'two writes and an end'(client, server) {
    client.write('a');
    client.end('b');
    return story(server);
  },
  async 'half-open'(client, server) {
    client.end('question');
    server.resume().on('end', () => server.end('answer'));
    return story(client);
  },
  async destroyed(client, server) {
    server.write('last');
    server.destroy();
    return story(client);
  },
  async 'destroyed with unread data'(client, server) {
    client.write('unread');
    server.destroy();
    return story(client);
  },
  async reset(client, server) {
    server.resetAndDestroy();
    return story(client);
  },
  async 'writes to a closed peer'(server, client) {
    const told = story(client);
    server.destroy();
    await once(client, 'end');
    client.write('accepted');
    await sleep(20);
    client.write('refused');
    return told;
  },
  async 'destroyed during a long write'(client, server) {
    server.on('error', () => {});
    const written = new Promise((resolve) => client.write(Buffer.alloc(50e6), resolve));
    client.destroy();
    await written;
    let bytes = 0;
    server.on('data', ({ length }) => {
      bytes += length;
    });
    await once(server, 'end');
    return bytes > 0 && bytes < 50e6;
  },
};

(async () => {
  for (const [name, play] of Object.entries(cases)) {
    const sockets = await pair({ allowHalfOpen: true });
    if (name === 'two writes and an end') sockets[1].on('end', () => sockets[1].end());
    console.log(`${name}:`, await play(...sockets));
    for (const socket of sockets) socket.destroy();
  }
  // Neither a socket that has read to the end nor one without a reference keeps the process alive.
  const [client, server] = await pair({ allowHalfOpen: true });
  client.end().unref();
  server.resume();
  process.on('exit', () => console.log('exit', server.readyState, client.readyState));
})();
