/**
 * The wire format of a connection: frames of `length (4 bytes, big-endian) · layout (1 byte) · body`.
 *
 * In layout 0 the body is JSON. Layout 1 is for messages with `Uint8Array`s: `JSON length (4 bytes) · JSON · the bytes
 * of all arrays`. In that JSON `{"$": 5}` stands for an array of the next five bytes, and keys that start with `$` are
 * escaped with another `$`.
 */
import { MessageFreezer } from '../building-blocks/message.ts';

/** Increase it with every incompatible change of the format. */
export const frameVersion = 2;

export type Frame =
  /** The first frame from the host that connects: its own name, and the host that it expects. */
  | {
      readonly type: 'hello';
      readonly version: number;
      readonly from: string;
      readonly to: string;
      /** Present if it knows a secret; see `handshake.ts`. */
      readonly challenge?: string | undefined;
    }
  | { readonly type: 'challenge'; readonly challenge: string }
  | { readonly type: 'proof'; readonly proof: string }
  /** The handshake is complete. */
  | { readonly type: 'welcome'; readonly proof?: string | undefined }
  /** The handshake has failed. */
  | { readonly type: 'rejected'; readonly reason: string }
  | { readonly type: 'send'; readonly kind: string; readonly value: unknown }
  | { readonly type: 'call'; readonly call: number; readonly kind: string; readonly value: unknown }
  | { readonly type: 'answer'; readonly call: number; readonly value: unknown }
  /** `unhandled`: there is no handler for this kind of call. */
  | { readonly type: 'refused' | 'unhandled'; readonly call: number; readonly reason: string }
  | { readonly type: 'failed'; readonly call: number };

/** The other end violated the protocol. */
export class MalformedFrame extends Error {
  override readonly name = 'MalformedFrame';
}

const headerBytes = 5;
const layoutPlain = 0;
const layoutWithBytes = 1;

/** @param holdsBytes whether there is a `Uint8Array` in the value of the frame, as found by `MessageFreezer` */
export function encodeFrame(frame: Frame, holdsBytes = false): Buffer {
  if (!holdsBytes) {
    const text = JSON.stringify(frame);
    const textBytes = Buffer.byteLength(text);
    const buffer = Buffer.allocUnsafe(headerBytes + textBytes);
    buffer.writeUInt32BE(1 + textBytes, 0);
    buffer.writeUInt8(layoutPlain, 4);
    buffer.write(text, headerBytes);
    return buffer;
  }
  const parts: Uint8Array[] = [];
  const text = Buffer.from(JSON.stringify(takeBytesOut(frame, parts)));
  const head = Buffer.allocUnsafe(headerBytes + 4);
  const bytes = parts.reduce((sum, part) => sum + part.length, 0);
  head.writeUInt32BE(1 + 4 + text.length + bytes, 0);
  head.writeUInt8(layoutWithBytes, 4);
  head.writeUInt32BE(text.length, headerBytes);
  return Buffer.concat([head, text, ...parts]);
}

function takeBytesOut(value: unknown, parts: Uint8Array[]): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (ArrayBuffer.isView(value)) {
    parts.push(value as Uint8Array);
    return { $: value.byteLength };
  }
  if (Array.isArray(value)) return value.map((item) => takeBytesOut(item, parts));
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [
      key.startsWith('$') ? `$${key}` : key,
      takeBytesOut(item, parts),
    ]),
  );
}

/** Reads the byte arrays of a frame one after the other. */
class ByteTable {
  readonly #bytes: Buffer;
  #offset = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get left(): number {
    return this.#bytes.length - this.#offset;
  }

  next(length: unknown): Uint8Array {
    if (!isWhole(length) || length > this.left)
      throw new MalformedFrame('an array beyond the end of the frame');
    this.#offset += length;
    // A view instead of a copy would keep the whole frame alive, and expose it through `.buffer`.
    return new Uint8Array(this.#bytes.subarray(this.#offset - length, this.#offset));
  }
}

/** The inverse of `takeBytesOut`; it visits the arrays in the same order. */
function putBytesIn(value: unknown, table: ByteTable): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => putBytesIn(item, table));
  const entries = Object.entries(value);
  if (entries.length === 1 && entries[0]![0] === '$') return table.next(entries[0]![1]);
  return Object.fromEntries(
    entries.map(([key, item]) => {
      if (key.startsWith('$') && !key.startsWith('$$')) throw new MalformedFrame('an unescaped key');
      return [key.startsWith('$') ? key.slice(1) : key, putBytesIn(item, table)];
    }),
  );
}

/** Decodes and checks the part of a frame after its length. Its value is frozen like any received message. */
function decodeBody(body: Buffer, freezer: MessageFreezer): Frame {
  const layout = body[0];
  let frame: unknown;
  if (layout === layoutPlain) {
    frame = JSON.parse(body.toString('utf8', 1));
  } else if (layout === layoutWithBytes && body.length >= headerBytes) {
    const textEnd = headerBytes + body.readUInt32BE(1);
    if (textEnd > body.length) throw new MalformedFrame('JSON beyond the end of the frame');
    const table = new ByteTable(body.subarray(textEnd));
    frame = putBytesIn(JSON.parse(body.toString('utf8', headerBytes, textEnd)), table);
    if (table.left > 0) throw new MalformedFrame('unused bytes');
  } else {
    throw new MalformedFrame('an unknown layout');
  }
  if (!isFrame(frame)) throw new MalformedFrame('an unknown frame');
  // Also rejects values that JSON can express but messages cannot contain, such as -0 and __proto__.
  if ('value' in frame) freezer.freeze(frame.value);
  return frame;
}

const isWhole = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;

const isText = (value: unknown): value is string => typeof value === 'string';
const isTextOrMissing = (value: unknown): boolean => value === undefined || isText(value);

function isFrame(value: unknown): value is Frame {
  if (typeof value !== 'object' || value === null) return false;
  const frame = value as Record<string, unknown>;
  switch (frame.type) {
    case 'hello':
      return (
        isWhole(frame.version) && isText(frame.from) && isText(frame.to) && isTextOrMissing(frame.challenge)
      );
    case 'challenge':
      return isText(frame.challenge);
    case 'proof':
      return isText(frame.proof);
    case 'welcome':
      return isTextOrMissing(frame.proof);
    case 'rejected':
      return isText(frame.reason);
    case 'send':
      return typeof frame.kind === 'string' && 'value' in frame;
    case 'call':
      return isWhole(frame.call) && typeof frame.kind === 'string' && 'value' in frame;
    case 'answer':
      return isWhole(frame.call) && 'value' in frame;
    case 'failed':
      return isWhole(frame.call);
    case 'refused':
    case 'unhandled':
      return isWhole(frame.call) && typeof frame.reason === 'string';
    default:
      return false;
  }
}

const empty = Buffer.alloc(0);

/** Splits a byte stream into frames. */
export class FrameReader {
  /** The longest frame allowed. */
  bytesMax: number;
  readonly #freezer = new MessageFreezer();
  /** The beginning of an unfinished frame, in a buffer that doubles when it is full: chunks may be single bytes. */
  #held = empty;
  #heldBytes = 0;

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  /** How much of an unfinished frame has arrived. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  /**
   * Yields the frames that `chunk` completes.
   * @throws MalformedFrame after which the reader cannot be used again
   */
  *read(chunk: Buffer): Generator<Frame> {
    const bytes = this.#heldBytes === 0 ? chunk : this.#extended(chunk);
    let start = 0;
    while (bytes.length - start >= headerBytes) {
      const end = start + 4 + bytes.readUInt32BE(start);
      if (end - start < headerBytes || end - start > this.bytesMax) {
        throw new MalformedFrame('an illegal length');
      }
      if (end > bytes.length) break;
      yield this.#decode(bytes.subarray(start + 4, end));
      start = end;
    }
    if (start === 0 && this.#heldBytes > 0) return; // it is held already
    // A copy, because a small rest would keep a large chunk in memory.
    this.#held = start === bytes.length ? empty : Buffer.from(bytes.subarray(start));
    this.#heldBytes = this.#held.length;
  }

  /** Adds a chunk to what is held, and returns all of it. */
  #extended(chunk: Buffer): Buffer {
    const length = this.#heldBytes + chunk.length;
    if (length > this.#held.length) {
      const larger = Buffer.allocUnsafe(Math.max(length, 2 * this.#held.length));
      this.#held.copy(larger, 0, 0, this.#heldBytes);
      this.#held = larger;
    }
    chunk.copy(this.#held, this.#heldBytes);
    this.#heldBytes = length;
    return this.#held.subarray(0, length);
  }

  #decode(body: Buffer): Frame {
    try {
      return decodeBody(body, this.#freezer);
    } catch (error) {
      // Invalid JSON, an illegal value, or nesting that overflows the stack.
      throw error instanceof MalformedFrame ? error : new MalformedFrame(String(error));
    }
  }
}
