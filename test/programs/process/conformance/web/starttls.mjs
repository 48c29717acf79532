// A plain connection becomes an encrypted one, as with Postgres; versions are negotiated, and sessions resumed.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import net from 'node:net';
import { text } from 'node:stream/consumers';
import tls from 'node:tls';

const read = (name) => readFileSync(new URL(`../../fixtures/machines/tls/${name}`, import.meta.url));
const secureContext = tls.createSecureContext({ key: read('key.pem'), cert: read('api.pem') });
const server = net.createServer(async (socket) => {
  await once(socket, 'data');
  socket.write('S');
  const secure = new tls.TLSSocket(socket, { isServer: true, secureContext });
  secure.on('error', () => {}).pipe(secure);
});
await once(server.listen(0, '127.0.0.1'), 'listening');

async function attempt(options) {
  const socket = net.connect(server.address().port, '127.0.0.1');
  socket.write('?');
  await once(socket, 'data');
  const secure = tls.connect({ socket, servername: 'api', ca: read('ca.pem'), ...options });
  let session;
  secure.on('session', (given) => {
    session = given;
  });
  await once(secure, 'secureConnect');
  console.log(secure.getProtocol(), secure.getCipher().name, secure.isSessionReused());
  console.log((await text(secure.end('x'.repeat(100_000)))).length);
  return session;
}

await attempt({ session: await attempt({}) });
await attempt({ maxVersion: 'TLSv1.2' });
server.close();
