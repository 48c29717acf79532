/**
 * A run cannot be judged beyond its first race, so an easy one would hide all others. Later seeds therefore avoid what has been proven to
 * fail. They name it by short keys, so that each seed still decides its run by itself.
 */
import { hashText } from '../../../kernel/choices.ts';

const keyOf = (...parts: readonly string[]): string =>
  ((hashText(JSON.stringify(parts)) >>> 0) % 36 ** 4).toString(36).padStart(4, '0');

/** For the collisions in which `second` goes ahead in the middle of `first`. Both are names of operations. */
export const collisionKey = (first: string, second: string): string => keyOf(first, second);

/** For the crashes in the middle of an operation, or for the attempts that its client gives up. */
export const disturbanceKey = (f: string, by: 'crash' | 'retry'): string => keyOf(by, 'in', f);

/** Operations that take turns go ahead of each other in both ways. */
export const avoidsCollision = (
  avoided: readonly string[],
  first: string,
  second: string,
  takeTurns: boolean,
): boolean =>
  avoided.length > 0 &&
  (avoided.includes(collisionKey(first, second)) ||
    (takeTurns && avoided.includes(collisionKey(second, first))));

/** For running more than one copy of a program. */
export const copiesKey = (program: string): string => keyOf('copies', 'of', program);
