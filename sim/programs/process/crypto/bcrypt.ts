/**
 * Keeps bcrypt from dominating a sweep. Hashes are remembered, but that does not help with a new salt. So a salt that is drawn after the
 * set-up gets a mark, and a marked salt is hashed at the lowest cost, whichever cost it names. All other hashes are the real ones.
 */
import type { SetUp } from '../../../engine/world/programs/set-up.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import { memoized } from './memo.ts';

const costMin = 4;
const costMax = 31;
/** These bytes read `.skerry.` in the alphabet of bcrypt. */
const mark = { offset: 9, bytes: [2, 233, 160, 182, 221, 0] };
const markedCost = /(?<=^\$2\w?\$)(0[4-9]|[12]\d|3[01])(?=\$.{12}\.skerry\.)/;

export function markSalt<Bytes extends Record<number, number>>(salt: Bytes, { isOver }: SetUp): Bytes {
  if (isOver) for (const [at, byte] of mark.bytes.entries()) salt[mark.offset + at] = byte;
  return salt;
}

/** Gives a marked salt or hash the cost of another one; by default, the lowest. */
export const withCostOf = (text: string, other = ''): string =>
  text.replace(markedCost, markedCost.exec(other)?.[0] ?? `0${costMin}`);

/** The wrappers for the inner functions of the package bcryptjs; see `modules/patches.ts`. */
export const bcryptJsWrappers = (setUp: SetUp) => ({
  salt: (draw: (length: number) => Uint8Array) => (length: number) => markSalt(draw(length), setUp),
  crypt:
    (crypt: Untyped) =>
    (password: number[], salt: number[], cost: number, done?: Untyped, progress?: unknown) => {
      if (!(cost > costMin && cost <= costMax) || salt.length !== 16)
        return crypt(password, salt, cost, done, progress);
      if (mark.bytes.every((byte, at) => salt[mark.offset + at] === byte))
        return crypt(password, salt, costMin, done, progress);
      // An array of the process would keep all of it in memory.
      const hash = memoized(`bcryptjs ${password} ${salt} ${cost}`, () => [...crypt(password, salt, cost)]);
      // The cheap hash takes as many turns as the real one.
      return done === undefined ? hash : crypt(password, salt, costMin, () => done(null, hash), progress);
    },
});
