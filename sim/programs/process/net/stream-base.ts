/** What all handles have in common that Node reads and writes as streams: sockets, pipes and the streams of HTTP/2. */
import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';

let binding: Untyped;

/** Node passes the sizes of reads and writes through an array in this binding. Each version has either `kLastWriteWasAsync` or `kLastWriteErr`. */
export const streamBinding = (): Untyped => (binding ??= nodeInternals().binding('stream_wrap'));

const writing = (encoding: BufferEncoding) =>
  function (this: Untyped, request: unknown, text: string): unknown {
    return this.writeBuffer(request, Buffer.from(text, encoding));
  };

/** The other ways to write, for the prototype of a handle that has `writeBuffer`. */
export const writeMethods = {
  /** @param chunks unless `areBuffers`, each is followed by its encoding */
  writev(
    this: Untyped,
    request: unknown,
    chunks: readonly (Uint8Array | string)[],
    areBuffers: boolean,
  ): unknown {
    const buffers: Uint8Array[] = [];
    for (let at = 0; at < chunks.length; at += areBuffers ? 1 : 2) {
      const chunk = chunks[at]!;
      buffers.push(typeof chunk === 'string' ? Buffer.from(chunk, chunks[at + 1] as BufferEncoding) : chunk);
    }
    return this.writeBuffer(request, Buffer.concat(buffers));
  },
  writeUtf8String: writing('utf8'),
  writeLatin1String: writing('latin1'),
  writeAsciiString: writing('latin1'),
  writeUcs2String: writing('ucs2'),
};
