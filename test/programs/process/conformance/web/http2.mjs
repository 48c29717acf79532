// Streams, flow control, trailers, pings, resets, pushes, files and GOAWAY.
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import http2 from 'node:http2';
import { buffer, text } from 'node:stream/consumers';
import { promisify } from 'node:util';

writeFileSync('file', 'from a file');
const routes = {
  '/echo'(stream) {
    stream.respond({ ':status': 200 }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ checked: 'yes' })).pipe(stream);
  },
  '/reset': (stream) => stream.on('error', () => {}).close(http2.constants.NGHTTP2_REFUSED_STREAM),
  '/push'(stream) {
    stream.pushStream({ ':path': '/pushed' }, (_, pushed) => pushed.respondWithFile('file'));
    stream.respond({}, { endStream: true });
  },
  '/last'(stream) {
    stream.session.close();
    stream.end('the last answer');
  },
};
const server = http2.createServer({ settings: { maxConcurrentStreams: 1 } });
server.on('stream', (stream, headers) => routes[headers[':path']](stream));
await once(server.listen(0, '127.0.0.1'), 'listening');
const client = http2.connect(`http://127.0.0.1:${server.address().port}`);
console.log((await once(client, 'remoteSettings'))[0].maxConcurrentStreams);

const echoes = [300_000, 5].map(async (bytes) => {
  const stream = client.request({ ':method': 'POST', ':path': '/echo' }).end(Buffer.alloc(bytes));
  const [[trailers], { length }] = await Promise.all([once(stream, 'trailers'), buffer(stream)]);
  console.log(stream.id, length, trailers.checked);
});
await Promise.all(echoes);

console.log(typeof (await promisify(client.ping).call(client)));
console.log((await once(client.request({ ':path': '/reset' }), 'error'))[0].message);

client.request({ ':path': '/push' }).resume();
const [pushed, headers] = await once(client, 'stream');
console.log(headers[':path'], await text(pushed));

client.once('goaway', (code, lastStream) => console.log('goaway', code, lastStream));
const closed = once(client, 'close');
const last = await text(client.request({ ':path': '/last' }));
await closed;
console.log(last);
server.close();
