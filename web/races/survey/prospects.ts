/** Guesses from its statements how likely a request is to have a race that matters. That only decides what is tried first. */

import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import {
  intersect,
  kindOfData,
  type ReadWriteSet,
  writtenBy,
} from '../../../sim/engine/world/programs/read-write-sets.ts';

/** The usual names of columns that hold a balance, a count or a state. */
const stakes =
  /balance|amount|total|credit|points|cents|stock|quantity|qty|units|seats|(?<!ac|dis)count(?!ry)|remaining|available|reserved|status|state/i;

export const excludesOthers = ({ syntax, isLease = false }: Access): boolean =>
  isLease || (syntax?.takesLock === true && !syntax.sharesLock);

/** Whether a request reads some data before it takes any exclusive lock, and writes that data later. */
export function readsThenWrites(readWriteSet: ReadWriteSet): boolean {
  const lockedAt = readWriteSet.findIndex(excludesOthers);
  return readWriteSet
    .slice(0, lockedAt < 0 ? undefined : lockedAt)
    .some(
      ({ reads, writes }, at) =>
        writes.length === 0 &&
        intersect(reads.map(kindOfData), writtenBy(readWriteSet.slice(at + 1)).map(kindOfData)),
    );
}

/** Whether a request updates a balance, a count or a state. */
export const hasStake = (readWriteSet: ReadWriteSet): boolean =>
  readWriteSet.some(({ syntax }) => Object.keys(syntax?.assigned ?? {}).some((name) => stakes.test(name)));

/** Scores how likely a request is to have a race that matters: 2 for an unlocked read before a write, plus 1 for `hasStake`. */
export const prospectOf = (readWriteSet: ReadWriteSet): number =>
  2 * Number(readsThenWrites(readWriteSet)) + Number(hasStake(readWriteSet));
