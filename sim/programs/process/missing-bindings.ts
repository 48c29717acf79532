/**
 * A *missing binding* is something that the running Node has, and that its simulation lacks: usually because this Node is newer than skerry.
 * Left alone, it would become a `TypeError` in the program, and so the program's failure. Missing bindings are found by comparing with the real
 * thing. They are closed with functions that end the run as unsupported when they are called, so that Node's tests for features
 * still give their real answers, and nothing happens to programs that never get there.
 */

import { isPrimitive } from '../../check/plain.ts';
import { requiredNode } from '../../platform/required-node.ts';
import { unsupported } from '../../sandbox/guards/unsupported.ts';

/** The way round everything that skerry does not know of the running Node. */
export const insteadKnownNode = `update skerry, or use an earlier release of Node ${requiredNode}`;

/**
 * The real bindings that copies of Node's modules may use, unless their process simulates them. Any other could reach the real
 * machine, so it counts as missing as a whole.
 */
export const knownBindings: ReadonlySet<string> = new Set([
  ...['buffer', 'config', 'constants', 'credentials', 'crypto', 'diagnostics_channel', 'encoding_binding'],
  ...['errors', 'fs', 'inspector', 'js_stream', 'messaging', 'options', 'stream_wrap', 'symbols'],
  ...['task_queue', 'trace_events', 'util', 'uv', 'webstorage'],
]);

const { getOwnPropertyDescriptor, getOwnPropertyNames, getPrototypeOf } = Object;
const { node } = process.versions;

/**
 * Gives a simulated binding every member of the real one that it lacks, and its classes every method.
 * @returns `simulated`
 */
export function stubMissing(name: string, simulated: object, real: object): object {
  for (const key of getOwnPropertyNames(real)) {
    if (!(key in simulated)) fill(simulated, key, Reflect.get(real, key), name);
    else addMethods(Reflect.get(simulated, key), Reflect.get(real, key), `${name}.${key}`);
  }
  return simulated;
}

function addMethods(simulated: unknown, real: unknown, owner: string): void {
  if (typeof simulated !== 'function' || typeof real !== 'function' || simulated === real) return;
  const { prototype: ours } = simulated;
  if (ours === undefined) return;
  for (let link = real.prototype ?? null; link !== null; link = getPrototypeOf(link)) {
    for (const key of getOwnPropertyNames(link)) {
      // Native getters throw if they are called on a prototype.
      const method = key in ours ? undefined : getOwnPropertyDescriptor(link, key)!.value;
      if (typeof method === 'function') fill(ours, key, method, owner);
    }
  }
}

/** Constants are those of Node. Functions refuse to be called, and other objects to be read. */
function fill(simulated: object, key: string, real: unknown, owner: string): void {
  function refuse(): never {
    return unsupported(`${owner}.${key} of the internals of Node ${node}`, insteadKnownNode);
  }
  const isConstant = key === 'constants' || isPrimitive(real);
  const value = isConstant ? real : typeof real === 'function' ? refuse : new Proxy({}, { get: refuse });
  Reflect.defineProperty(simulated, key, { value, writable: true, configurable: true });
}
