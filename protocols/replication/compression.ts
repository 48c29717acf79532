/** Compresses the messages with which servers synchronize their data (DEFLATE, RFC 1951). */
// The entry for browsers is plain JavaScript, so it gives the same bytes everywhere.
import { deflateSync, inflateSync } from 'fflate/browser';
import { checksum } from '../building-blocks/checksum.ts';
import { decodeJson, encodeJson } from '../building-blocks/json.ts';
import { bytes, count, integer, object, type TypeOf } from '../building-blocks/shape.ts';
import { type Host, type Message, type Shape, type Shapes, TimedOut, type Wire } from '../host.ts';
import { flag } from '../options.ts';

export const compressionOptions = {
  compress: flag(
    false,
    'Servers compress the changes, states and snapshots that they send each other, and reject those that arrive damaged. ' +
      'Must be the same on all servers.',
  ),
} as const;

/** A few bytes must not be able to fill the memory of their receiver. */
const lengthMax = 2 ** 26;

/** `length` and `crc` are those of the message as JSON. */
const compressed = object({ deflated: bytes, length: integer(1, lengthMax), crc: count });
type Compressed = TypeOf<typeof compressed>;

/** @param message contains no bytes */
export function compress(message: unknown): Compressed {
  const json = encodeJson(message);
  // The default for `mem` depends on a logarithm, whose last bits differ between platforms.
  return { deflated: deflateSync(json, { mem: 0 }), length: json.length, crc: checksum(json) };
}

/** The message; undefined if the data is damaged. */
export function decompress(data: unknown): Message | undefined {
  if (compressed(data) !== undefined) return undefined;
  const { deflated, length, crc } = data as Compressed;
  try {
    const json = inflateSync(deflated, { out: new Uint8Array(length) });
    return checksum(json) === crc ? decodeJson(json) : undefined;
  } catch {
    return undefined;
  }
}

/**
 * A host that compresses the requests and replies of some kinds. A damaged request is refused like any other that does not have its
 * shape, so each of these kinds needs one. After a damaged reply, the outcome of the call is unknown.
 */
export function compressing<W extends Wire>(host: Host<W>, kinds: readonly (keyof W & string)[]): Host<W> {
  const plain = host as unknown as Host<Record<string, (request: unknown) => unknown>>;
  const wrapped: typeof plain = {
    id: host.id,
    peers: host.peers,
    clock: host.clock,
    disk: host.disk,
    random: host.random,
    send: (to, kind, request) => plain.send(to, kind, kinds.includes(kind) ? compress(request) : request),
    call(to, kind, request, options) {
      if (!kinds.includes(kind)) return plain.call(to, kind, request, options);
      return plain.call(to, kind, compress(request), options).then((data) => {
        const reply = decompress(data);
        if (reply === undefined) throw new TimedOut(`the reply of ${to} to ${kind} is damaged`);
        return reply;
      });
    },
    on(kind, handler) {
      if (!kinds.includes(kind)) plain.on(kind, handler);
      else plain.on(kind, async (data, from) => compress((await handler(decompress(data), from)) ?? null));
    },
    accept(shapes) {
      const changed = kinds.map((kind) => [kind, whenDecompressed(shapes[kind]!)]);
      host.accept({ ...shapes, ...Object.fromEntries(changed) } as Shapes<W>);
    },
    onStop: (task) => host.onStop(task),
    mount: (name) => host.mount(name),
    expose: (view) => host.expose(view),
    report: (contract, fact) => host.report(contract, fact),
    buggify: (label) => host.buggify(label),
    log: (event, detail) => host.log(event, detail),
  };
  return wrapped as unknown as Host<W>;
}

const whenDecompressed =
  (shape: Shape<unknown>): Shape<unknown> =>
  (data) => {
    const request = decompress(data);
    return request === undefined ? ' is damaged, or not compressed' : shape(request);
  };
