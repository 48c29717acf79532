/** The frames of HTTP/2 (RFC 9113 §4 and §6). */

export const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');

export const frameType = {
  data: 0,
  headers: 1,
  priority: 2,
  reset: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
  altSvc: 10,
  origin: 12,
} as const;

export const flag = { endStream: 1, ack: 1, endHeaders: 4, padded: 8, priority: 32 } as const;

/** RFC 9113 §7. */
export const errorCode = {
  none: 0,
  protocol: 1,
  flowControl: 3,
  streamClosed: 5,
  frameSize: 6,
  refusedStream: 7,
  cancel: 8,
  enhanceYourCalm: 11,
} as const;

export interface Frame {
  readonly type: number;
  readonly flags: number;
  /** 0 for the connection. */
  readonly stream: number;
  readonly payload: Buffer;
}

export const headerBytes = 9;
/** Every peer accepts payloads of this size. */
export const payloadBytesMax = 16_384;
export const noBytes: Buffer = Buffer.alloc(0);

export function encodeFrame(type: number, stream: number, payload: Uint8Array = noBytes, flags = 0): Buffer {
  const bytes = Buffer.allocUnsafe(headerBytes + payload.length);
  bytes.writeUIntBE(payload.length, 0, 3);
  bytes[3] = type;
  bytes[4] = flags;
  bytes.writeUInt32BE(stream, 5);
  bytes.set(payload, headerBytes);
  return bytes;
}

/** HEADERS or PUSH_PROMISE, and as many CONTINUATION frames as the block needs. */
export function encodeBlock(type: number, stream: number, block: Buffer, flags: number): Buffer {
  const frames: Buffer[] = [];
  for (let at = 0; at === 0 || at < block.length; at += payloadBytesMax) {
    const end = at + payloadBytesMax;
    const all = (at === 0 ? flags : 0) | (end >= block.length ? flag.endHeaders : 0);
    frames.push(encodeFrame(at === 0 ? type : frameType.continuation, stream, block.subarray(at, end), all));
  }
  return Buffer.concat(frames);
}

/** Numbers of 32 bits, of which most payloads consist. */
export function words(...numbers: number[]): Buffer {
  const bytes = Buffer.alloc(numbers.length * 4);
  for (const [index, number] of numbers.entries()) bytes.writeUInt32BE(number >>> 0, index * 4);
  return bytes;
}

/** A number of 31 bits: a stream, or the size of a window. */
export const read31 = (bytes: Buffer, at = 0): number => bytes.readUInt32BE(at) & 0x7fff_ffff;

/** Undefined unless `bytes` start with a whole frame. */
export function decodeFrame(bytes: Buffer): Frame | undefined {
  if (bytes.length < headerBytes) return undefined;
  const end = headerBytes + bytes.readUIntBE(0, 3);
  if (bytes.length < end) return undefined;
  return {
    type: bytes[3]!,
    flags: bytes[4]!,
    stream: read31(bytes, 5),
    payload: bytes.subarray(headerBytes, end),
  };
}

/** The payload of DATA, HEADERS or PUSH_PROMISE without padding and priority. */
export function contentOf({ type, flags, payload }: Frame): Buffer {
  const content = flags & flag.padded ? payload.subarray(1, payload.length - payload[0]!) : payload;
  return type === frameType.headers && flags & flag.priority ? content.subarray(5) : content;
}

/** Whether the payload of a frame has a length that its type allows. */
export function hasValidLength({ type, payload: { length } }: Frame): boolean {
  switch (type) {
    case frameType.priority:
      return length === 5;
    case frameType.reset:
    case frameType.windowUpdate:
      return length === 4;
    case frameType.settings:
      return length % 6 === 0;
    case frameType.ping:
      return length === 8;
    case frameType.goAway:
      return length >= 8;
    default:
      return true;
  }
}
