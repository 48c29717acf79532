/**
 * CI tries a feature only once, so that it stays within twenty minutes. `.ci/release` runs all tests again, with further
 * seeds, variants and versions.
 */
import { type TestFunction, type TestOptions, test } from 'vitest';

export const isRelease = process.env.SKERRY_RELEASE === '1' || process.env.SKERRY_LONG === '1';

/** All cases for a release, and otherwise the first `count`. */
export const sample = <T>(cases: readonly T[], count = 1): readonly T[] =>
  isRelease ? cases : cases.slice(0, count);

interface Declare {
  (title: string, body: TestFunction, timeoutMs?: number): void;
  (title: string, options: TestOptions, body: TestFunction): void;
}

const declareNothing: Declare = () => {};

/** Declares a slow test of a further case of a feature that other tests already try. It only exists for a release. */
export const releaseTest: Declare & { skipIf(condition: boolean): Declare } = isRelease
  ? test
  : Object.assign(() => {}, { skipIf: () => declareNothing });

/** How often to repeat a random experiment: `count` times for a release, and otherwise a fifth of that. */
export const repetitions = (count: number): number => (isRelease ? count : Math.ceil(count / 5));

/** Options of a sweep. Only a release runs its first seed twice to compare the two runs. */
export const onceUnlessRelease = isRelease ? {} : { twice: false };
