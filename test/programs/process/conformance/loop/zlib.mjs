import { AsyncLocalStorage } from 'node:async_hooks';
import { once } from 'node:events';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import zlib from 'node:zlib';

const long = Array.from({ length: 30_000 }, (_, index) => index).join();
console.log((await promisify(zlib.gunzip)(await promisify(zlib.gzip)(long))).toString() === long);
const quality = { params: { [zlib.constants.BROTLI_PARAM_QUALITY]: 1 } };
const piped = Readable.from([long, long])
  .pipe(zlib.createBrotliCompress(quality))
  .pipe(zlib.createBrotliDecompress());
console.log((await text(piped)).length);

const deflate = zlib.createDeflate();
deflate.write('flushed');
await promisify(deflate.flush).call(deflate, zlib.constants.Z_SYNC_FLUSH);
console.log(deflate.read().toString('hex'));
deflate.close();
await once(deflate, 'close');

const storage = new AsyncLocalStorage();
await new Promise((resolve) => {
  storage.run('context', zlib.inflate, Buffer.from('no zlib'), (error) =>
    resolve(console.log(error.code, storage.getStore())),
  );
});

const web = new Blob([long])
  .stream()
  .pipeThrough(new CompressionStream('gzip'))
  .pipeThrough(new DecompressionStream('gzip'));
console.log((await text(web)) === long, await new Blob(['a', 'b']).text());
