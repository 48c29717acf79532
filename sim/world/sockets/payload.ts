/** What the bytes of a socket say, for reports. This is a guess that needs no knowledge of the protocol. */
import { decodeMulti } from '@msgpack/msgpack';
import { contentsOf } from '../network/contents.ts';
import { joined } from './bytes.ts';

/** How much of a packet the trace contains. */
const contentBytesMax = 2048;

/** What the trace says about the data in a packet. */
export function describeData(chunks: readonly Uint8Array[]): { bytes: number; content: string } {
  const bytes = joined(chunks);
  const data = Uint8Array.from(unframed(bytes, bytes.length) ?? bytes);
  return { bytes: bytes.length, content: leadingText(unpacked(data) ?? data, contentBytesMax) };
}

/** The objects in MessagePack or JSON as lines of JSON, also after a prefix with their length. Undefined for other data. */
function unpacked(data: Uint8Array): Uint8Array | undefined {
  for (const start of [0, 2, 4]) {
    const first = data[start]!;
    const isPrefixed = start > 0 && data.subarray(0, start).includes(0);
    if (isPrefixed && (first === 0x7b || first === 0x5b)) return data.subarray(start);
    // These bytes begin a map or an array.
    if ((start > 0 && !isPrefixed) || !((first >= 0x81 && first <= 0x9f) || first === 0xdc || first === 0xde))
      continue;
    try {
      const values = [...decodeMulti(data.subarray(start))];
      if (values.every((value) => typeof value === 'object'))
        return new TextEncoder().encode(values.map((value) => JSON.stringify(contentsOf(value))).join('\n'));
    } catch {
      // It only looked like MessagePack.
    }
  }
  return undefined;
}

/** The beginning of some data with one character for each byte, and without the frames of a WebSocket. */
export const leadingText = (bytes: Uint8Array, most: number): string =>
  String.fromCharCode.apply(null, (unframed(bytes, most) ?? bytes.subarray(0, most)) as number[]);

/** The first bytes of the frames of a WebSocket: text and binary, and ping and pong, which carry no data of the program. */
const [dataFrames, controlFrames] = [
  [0x81, 0x82],
  [0x89, 0x8a],
];

/** The unmasked data of whole WebSocket frames (RFC 6455 §5.2). Undefined if the bytes are anything else. */
function unframed(bytes: Uint8Array, most: number): number[] | undefined {
  const data: number[] = [];
  let at = 0;
  while (dataFrames.includes(bytes[at]!) || controlFrames.includes(bytes[at]!)) {
    const isData = dataFrames.includes(bytes[at]!);
    const [isMasked, short] = [bytes[at + 1]! >= 0x80, bytes[at + 1]! & 0x7f];
    const length = short === 126 ? 256 * bytes[at + 2]! + bytes[at + 3]! : short;
    const mask = at + (short === 126 ? 4 : 2);
    const start = mask + (isMasked ? 4 : 0);
    for (let index = 0; isData && index < length && data.length < most; index += 1)
      data.push(bytes[start + index]! ^ (isMasked ? bytes[mask + (index % 4)]! : 0));
    at = start + length;
  }
  return at > 0 && at === bytes.length ? data : undefined;
}
