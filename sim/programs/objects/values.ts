/** Copies the values that cross the network or go into storage, and describes them for traces. */

import { types } from 'node:util';
import { isPrimitive, propertiesOf } from '../../check/plain.ts';

/** Returns what takes the place of a function or a handle in a copy, and undefined for all other objects. */
export type Referrer = (value: object, parent: unknown) => object | undefined;

const isPlain = (value: object): boolean => {
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
};

function inheritsMethods(value: object): boolean {
  for (
    let link = Object.getPrototypeOf(value);
    link !== null && Object.getPrototypeOf(link) !== null;
    link = Object.getPrototypeOf(link)
  )
    if (Reflect.ownKeys(link).some((key) => key !== 'constructor')) return true;
  return false;
}

/**
 * Like `structuredClone`, so an instance of a class with methods becomes a plain object. But a `Buffer` stays one, and an error keeps its
 * class and its fields.
 * @throws TypeError for a promise, or a function that `refer` does not replace
 */
export function copy<T>(value: T, refer?: Referrer): T {
  if (isPrimitive(value)) return value;
  const copies = new Map<unknown, unknown>();
  const copyOf = (part: unknown, parent?: unknown): unknown => {
    if (isPrimitive(part)) return part;
    return copies.get(part) ?? refer?.(part as object, parent) ?? rebuilt(part as object, copyOf, copies);
  };
  return copyOf(value) as T;
}

type CopyOf = (part: unknown, parent?: unknown) => unknown;

/** @param copies gets the result before its parts are copied, since they may lead back to it */
function rebuilt(value: object, copyOf: CopyOf, copies: Map<unknown, unknown>): unknown {
  const begin = <Copy>(empty: Copy) => {
    copies.set(value, empty);
    return empty;
  };
  if (typeof value === 'function' || types.isPromise(value))
    throw new TypeError(
      `a ${typeof value === 'function' ? 'function cannot be stored' : 'promise cannot be sent or stored'}`,
    );
  if (Array.isArray(value)) {
    const list = begin<unknown[]>([]);
    for (const item of value) list.push(copyOf(item));
    return list;
  }
  if (!isPlain(value)) {
    if (types.isTypedArray(value)) return Buffer.isBuffer(value) ? Buffer.from(value) : value.slice();
    if (types.isDate(value)) return new Date(value.getTime());
    if (types.isArrayBuffer(value) || types.isRegExp(value) || types.isDataView(value))
      return structuredClone(value);
    if (types.isSet(value)) {
      const set = begin(new Set());
      for (const item of value) set.add(copyOf(item));
      return set;
    }
    if (types.isMap(value)) {
      const map = begin(new Map());
      for (const [key, item] of value) map.set(copyOf(key), copyOf(item));
      return map;
    }
    if (value instanceof Error || types.isNativeError(value)) return errorLike(value);
    // Objects of the platform, such as a `Blob` or a `CryptoKey`, hide their contents, and most cannot change.
    if (Symbol.toStringTag in value) return value instanceof URL ? new URL(value) : value;
  }
  const isRecord = !isPlain(value) && !inheritsMethods(value);
  const fields = begin<Record<string, unknown>>(isRecord ? Object.create(Object.getPrototypeOf(value)) : {});
  for (const [key, field] of Object.entries(value))
    if (key !== '__proto__') fields[key] = copyOf(field, value);
  return fields;
}

/** A copy of the data in a value. Whatever has methods stays what it is. */
export const copyOfData = <T>(value: T): T =>
  copy(value, (part) =>
    types.isProxy(part) || types.isPromise(part) || part instanceof Error || hasMethods(part)
      ? part
      : undefined,
  );

/** The fields of an error often lead to sockets and clients, so they are shared rather than copied. */
function errorLike(error: Error): Error {
  const { name, message, stack } = error;
  const hidden = Object.entries({ name, message, stack }).map(([key, value]) => [
    key,
    { value, writable: true, configurable: true },
  ]);
  return Object.create(Object.getPrototypeOf(error), {
    ...Object.getOwnPropertyDescriptors(error),
    ...Object.fromEntries(hidden),
  });
}

const depthMax = 6;

/** A value as JSON and bytes, for the trace and the history. */
export function shown(value: unknown, depth = 0): unknown {
  if (typeof value === 'function') return '(a function)';
  if (typeof value === 'bigint' || typeof value === 'symbol') return String(value);
  if (isPrimitive(value)) return value ?? null;
  if (types.isProxy(value) || depth === depthMax) return '…';
  if (types.isTypedArray(value))
    return Uint8Array.from(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
  if (types.isDate(value)) return value.toJSON();
  if (value instanceof Error) return `${value.name}: ${value.message}`;
  if (Array.isArray(value) || types.isSet(value)) return Array.from(value, (item) => shown(item, depth + 1));
  const entries = types.isMap(value) ? [...value] : Object.entries(value as object);
  const defined = entries.filter(([, field]) => field !== undefined);
  return Object.fromEntries(defined.map(([key, field]) => [String(key), shown(field, depth + 1)]));
}

const lengthMax = 60;

export const briefly = (text: string): string =>
  text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;

/** The kind of a message, by which faults are aimed at rare ones and reports name it. */
export function kindOf(message: unknown): string {
  const { type, kind } = propertiesOf(message);
  const name = type ?? kind;
  return typeof name === 'string' && /^[\w:./ -]{1,40}$/.test(name) ? name : 'message';
}

/** Whether a value has methods, which must run on its machine. The built-in collections count as data. */
export function hasMethods(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return typeof value === 'function';
  if (Array.isArray(value) || ArrayBuffer.isView(value) || value instanceof Error) return false;
  if (Object.values(value).some((field) => typeof field === 'function')) return true;
  if (!inheritsMethods(value)) return false;
  const { isMap, isSet, isDate, isRegExp, isAnyArrayBuffer, isNativeError, isPromise } = types;
  return ![isMap, isSet, isDate, isRegExp, isAnyArrayBuffer, isNativeError, isPromise].some((is) =>
    is(value),
  );
}
