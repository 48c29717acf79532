/** The integers and structures of C on x86-64, as bytes. */

export const pageBytes = 4096;
export const pageStart = (at: number): number => at - (at % pageBytes);
export const pageEnd = (at: number): number => pageStart(at + pageBytes - 1);

/** A signed integer of 64 bits. It is exact up to 2^53, which is enough for addresses, sizes and times. */
export const longAt = (bytes: Buffer, at: number): number =>
  bytes.readUInt32LE(at) + bytes.readInt32LE(at + 4) * 2 ** 32;

export function setLong(bytes: Buffer, at: number, value: number): void {
  bytes.writeInt32LE(value | 0, at);
  bytes.writeInt32LE(Math.floor(value / 2 ** 32) | 0, at + 4);
}

export function longs(...values: number[]): Buffer {
  const bytes = Buffer.allocUnsafe(8 * values.length);
  for (let index = 0; index < values.length; index += 1) setLong(bytes, 8 * index, values[index]!);
  return bytes;
}

export const ints = (...values: number[]): Buffer => Buffer.from(Int32Array.from(values).buffer);
export const shorts = (...values: number[]): Buffer => Buffer.from(Uint16Array.from(values).buffer);

/** Fields in a row, followed by zeros up to the size of their structure. */
export const struct = (size: number, ...fields: Uint8Array[]): Buffer => Buffer.concat(fields, size);

/** A string with its terminating zero. */
export const cString = (text: string): Buffer => Buffer.from(`${text}\0`);

export const asBuffer = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

export const noBytes = Buffer.alloc(0);

export const timespec = (ns: number): Buffer => longs(Math.floor(ns / 1e9), ns % 1e9);
export const timeval = (ns: number): Buffer => longs(Math.floor(ns / 1e9), Math.floor((ns % 1e9) / 1000));
