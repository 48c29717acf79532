// UDP sockets.
const dgram = require('node:dgram');
const { once } = require('node:events');

const bound = async (port = 0, options = {}) => {
  const socket = dgram.createSocket({ type: 'udp4', ...options }).bind(port, '127.0.0.1');
  await once(socket, 'listening');
  return socket;
};
const sent = (socket, ...args) =>
  new Promise((resolve) => socket.send(...args, (error, bytes) => resolve(error?.code ?? bytes)));

(async () => {
  const [server, client] = [await bound(), await bound()];
  const { port } = server.address();
  console.log(await bound(port).catch(({ syscall, code }) => `${syscall} ${code}`));
  for (const message of [['a', Buffer.from('b')], '']) {
    const [[data, { address, size }], bytes] = await Promise.all([
      once(server, 'message'),
      sent(client, message, port),
    ]);
    console.log(String(data), address, size, bytes);
  }
  console.log(await sent(client, Buffer.alloc(65_508), port));
  server.close();
  await new Promise((resolve) => client.connect(port, resolve));
  client.send('nobody listens');
  console.log((await once(client, 'error'))[0].message);
  client.close();
  const shared = await bound(port, { reuseAddr: true });
  (await bound(port, { reuseAddr: true })).unref();
  shared.unref();
  console.log('shared');
  process.exit();
})();
