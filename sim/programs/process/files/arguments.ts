/**
 * Converts the arguments and results of Node's bindings for files, and checks the arguments that Node's JavaScript has
 * not checked.
 */
import { isUtf8 } from 'node:buffer';
import { nodeInternals } from '../../../sandbox/modules/node-internals.ts';

export type PathArgument = string | Uint8Array;

/** Turns a path into text. Bytes that are not valid UTF-8 become lone surrogates, as in Python's `surrogateescape`. */
export function decodePath(path: PathArgument): string {
  if (typeof path === 'string') return path;
  const bytes = Buffer.from(path);
  if (isUtf8(bytes)) return bytes.toString();
  const parts = bytes.toString('latin1').split('/');
  const escaped = (byte: string) => String.fromCharCode(0xdc00 + byte.charCodeAt(0));
  const decoded = (part: string, raw = Buffer.from(part, 'latin1')) =>
    isUtf8(raw) ? raw.toString() : part.replace(/[\x80-\xff]/g, escaped);
  return parts.map((part) => decoded(part)).join('/');
}

/** A name, in the encoding that the program has asked for. */
export function encoded(name: string, encoding: unknown): string | Buffer {
  const bytes = Buffer.from(name, /\p{Surrogate}/u.test(name) ? 'latin1' : 'utf8');
  if (encoding === 'buffer') return bytes;
  return bytes.toString(typeof encoding === 'string' && Buffer.isEncoding(encoding) ? encoding : 'utf8');
}

export const bytesOf = (view: ArrayBufferView): Uint8Array =>
  new Uint8Array(view.buffer, view.byteOffset, view.byteLength);

/** Returns null for the current position of a file. */
export function positionOf(position: unknown): number | null {
  const isGiven = typeof position === 'bigint' || Number.isSafeInteger(position);
  return isGiven && Number(position) >= 0 ? Number(position) : null;
}

export const numbersOf = (fields: readonly number[], isBig: unknown): Float64Array | BigInt64Array =>
  isBig === true ? BigInt64Array.from(fields, (field) => BigInt(field)) : Float64Array.from(fields);

export function checkDescriptor(fd: number): void {
  nodeInternals().require('internal/validators').validateInt32(fd, 'fd', 0);
}

/** The mode of `access` or `copyFile`: three bits. */
export function modeOf(mode: unknown): number {
  if (mode === undefined || mode === null) return 0;
  if (typeof mode !== 'number') {
    throw withCode(new TypeError('mode must be int32 or null/undefined'), 'ERR_INVALID_ARG_TYPE');
  }
  if (!Number.isFinite(mode)) throw withCode(new RangeError('mode is out of range'), 'ERR_OUT_OF_RANGE');
  if (mode < 0 || mode > 7) {
    throw withCode(
      new RangeError(`mode is out of range: >= 0 && <= 7. Received ${mode}`),
      'ERR_OUT_OF_RANGE',
    );
  }
  return Math.trunc(mode);
}

export const withCode = (error: Error, code: string): Error => Object.assign(error, { code });
