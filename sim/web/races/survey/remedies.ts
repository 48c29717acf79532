/** What may make a refused request succeed, the likeliest first. `preconditions.ts` turns each remedy into walks. */

import { intersect } from '../../../engine/world/programs/footprints.ts';

interface Remedy<Write> {
  /** The writes that come first, in this order. */
  readonly writes: readonly Write[];
  /** What else differs: the values of the request, its sender, or the values of what comes before it. */
  readonly varies: 'nothing' | 'values' | 'sender' | 'earlier values';
}

/** The places that a request has used before it was refused, in order. */
export interface RefusedRequest {
  readonly read: readonly string[];
  readonly written: readonly string[];
}

/** The number of writes that are combined with a variation, and how often one is sent in a row. */
const variedMax = 4;
/** The most different writes that are sent in a row. Twice as many are tried by themselves. */
const chainedMax = 8;
/** A handler refuses a request because of one of its last reads. */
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

/** @param writes those that work, the most closely related first */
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
