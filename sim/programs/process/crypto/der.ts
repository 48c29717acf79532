/** As much of the Distinguished Encoding Rules (ITU-T X.690, §8.1) as it takes to replace the secrets in a key. */
import { bitLength, bytesOf, integerOf } from './integers.ts';

export const tags = { integer: 0x02, bits: 0x03, octets: 0x04, sequence: 0x30, second: 0xa1 };

export interface Element {
  readonly content: Buffer;
  /** The encoded element, including its tag and length. */
  readonly whole: Buffer;
}

/** The elements that follow each other in `bytes`. */
export function elementsIn(bytes: Buffer): Element[] {
  const elements: Element[] = [];
  for (let at = 0; at < bytes.length;) {
    const first = bytes[at + 1]!;
    const lengthBytes = first < 0x80 ? 0 : first - 0x80;
    const start = at + 2 + lengthBytes;
    const end = start + (lengthBytes === 0 ? first : bytes.readUIntBE(at + 2, lengthBytes));
    elements.push({ content: bytes.subarray(start, end), whole: bytes.subarray(at, end) });
    at = end;
  }
  return elements;
}

/** The members of an encoded sequence. */
export const membersOf = (sequence: Buffer): Element[] => elementsIn(elementsIn(sequence)[0]!.content);

export const integersIn = (elements: readonly Element[]): bigint[] =>
  elements.map(({ content }) => integerOf(content));

export function encode(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(parts);
  const length = bytesOf(BigInt(content.length));
  const head = content.length < 0x80 ? [tag] : [tag, 0x80 + length.length];
  return Buffer.concat([Buffer.from(head), length, content]);
}

/** Encodes an integer. DER reads the first bit as the sign. */
export const encodeInteger = (value: bigint): Buffer =>
  encode(tags.integer, bytesOf(value, Math.floor(bitLength(value) / 8) + 1));

export const encodeIntegers = (...values: readonly bigint[]): Buffer =>
  encode(tags.sequence, ...values.map(encodeInteger));
