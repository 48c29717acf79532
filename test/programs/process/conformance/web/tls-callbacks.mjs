// A server takes part in the handshake: it chooses a certificate and a protocol, and keeps sessions.

import { constants } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import tls from 'node:tls';

const read = (name) => readFileSync(new URL(`../../fixtures/machines/tls/${name}`, import.meta.url));
const [key, cert, other, ca] = ['key.pem', 'api.pem', 'other.pem', 'ca.pem'].map(read);

async function serve(options) {
  const server = tls.createServer({ key, cert, ...options }, (socket) => socket.end('hello'));
  return (await once(server.listen(0, '127.0.0.1'), 'listening')) && server;
}

async function call(name, server, options) {
  const { port } = server.address();
  const socket = tls.connect({ port, host: '127.0.0.1', ca, checkServerIdentity() {}, ...options });
  const seen = new Set();
  for (const event of ['keylog', 'OCSPResponse']) socket.on(event, () => seen.add(event));
  socket.write('');
  await once(socket, 'secureConnect');
  const facts = [socket.getPeerCertificate().subject?.CN, socket.alpnProtocol, socket.isSessionReused()];
  const session = socket.getSession();
  console.log(name, ...facts, await text(socket), [...seen].sort().join());
  return session;
}

const choosing = await serve({
  SNICallback: (_, done) => setTimeout(done, 5, null, tls.createSecureContext({ key, cert: other })),
  ALPNCallback: ({ protocols }) => protocols.at(-1),
});
choosing.on('OCSPRequest', (_certificate, _issuer, done) => setImmediate(done, null, Buffer.from('good')));
await call('choices', choosing, {
  servername: 'other',
  ALPNProtocols: ['one', 'two'],
  requestOCSP: true,
  rejectUnauthorized: false,
});
choosing.close();

const sessions = new Map();
const keeping = await serve({ maxVersion: 'TLSv1.2', secureOptions: constants.SSL_OP_NO_TICKET });
keeping.on('newSession', (id, data, done) => setImmediate(done, sessions.set(id.toString('hex'), data)));
keeping.on('resumeSession', (id, done) => setImmediate(done, null, sessions.get(id.toString('hex'))));
await call('resumed', keeping, { session: await call('new', keeping, {}) });
keeping.close();
