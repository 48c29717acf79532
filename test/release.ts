/**
 * CI tests every feature and rule. A release runs those tests again with more seeds and examples, with whole sweeps in the place of single runs, and with other versions
 * of Node, of servers and of test runners, among them jest. `isRelease` is the only switch for that, and must not hide the only test of anything.
 */
export const isRelease = process.env.SKERRY_RELEASE === '1' || process.env.SKERRY_LONG === '1';

/** How often to repeat a random experiment: `count` times for a release, and otherwise a fifth of that. */
export const repetitions = (count: number): number => (isRelease ? count : Math.ceil(count / 5));

/** Further examples of a rule, to be spread into a list of cases that has at least one other. `[]` in the type makes rows tuples. */
export const forRelease = <T extends [] | NonNullable<unknown>>(...cases: T[]): T[] =>
  isRelease ? cases : [];

/** Options of a sweep. Only a release runs its first seed twice to compare the two runs. */
export const onceUnlessRelease = isRelease ? {} : { twice: false };
