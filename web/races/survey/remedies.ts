/**
 * Lists the remedies that may make a refused request succeed, the likeliest first. `preconditions.ts` turns them into request sequences.
 */

import { intersect } from '../../../sim/engine/world/programs/read-write-sets.ts';

interface Remedy<Write> {
  /** The writes that come first, in this order. */
  readonly writes: readonly Write[];
  /** What else differs: the values of the request, its sender, or the values of what comes before it. */
  readonly varies: 'nothing' | 'values' | 'sender' | 'earlier values';
}

/** The tables, keys and files that a request accessed before it was refused, in order. */
export interface RefusedRequest {
  readonly read: readonly string[];
  readonly written: readonly string[];
}

/**
 * How many of the most closely related writes are also tried with other values or senders. Also the most times that one write is repeated.
 */
const variedMax = 4;
/** The most different writes that are sent in a row. Twice as many are tried by themselves. */
const chainedMax = 8;
/** How many of a handler's last reads are considered as the reason for a refusal. */
const decisiveReads = 3;

/** How likely a refusal is to rest on something that a write changes, from 0 to 1. Earlier reads often just check the session. */
export function bearingOn(changed: readonly string[], { read, written }: RefusedRequest): number {
  if (intersect(changed, written)) return 1;
  const age = read
    .slice(-decisiveReads)
    .reverse()
    .findIndex((place) => intersect(changed, [place]));
  return age < 0 ? 0 : 1 - age / decisiveReads;
}

/** @param writes the write requests that are known to work, starting with the one most closely related to the refused request */
export function* remediesAmong<Write>(writes: readonly Write[]): Generator<Remedy<Write>> {
  const closest = writes.slice(0, variedMax);
  yield { writes: [], varies: 'values' };
  yield { writes: [], varies: 'sender' };
  for (const write of writes.slice(0, 2 * chainedMax)) yield { writes: [write], varies: 'nothing' };
  for (const write of closest) yield { writes: [write], varies: 'sender' };
  yield { writes: [], varies: 'earlier values' };
  for (const write of closest) yield { writes: [write], varies: 'earlier values' };
  for (const write of closest)
    for (let count = 2; count <= variedMax; count += 1)
      yield { writes: Array(count).fill(write), varies: 'nothing' };
  for (let count = 2; count <= Math.min(writes.length, chainedMax); count += 1)
    yield { writes: writes.slice(0, count).reverse(), varies: 'nothing' };
  for (const write of closest) yield { writes: [write], varies: 'values' };
}
