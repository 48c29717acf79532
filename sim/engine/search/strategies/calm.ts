/** Runs without random faults. They decide whether a warning about wrong data is a failure; see `verdict/wrong-data.ts`. */
import type { Outcome } from '../../run/outcome.ts';
import type { Strategy } from '../../run/strategy.ts';
import { needsCalmRun } from '../../verdict/wrong-data.ts';

export const calm: Strategy = {
  name: 'calm',
  about: 'There are no random faults, and all settings keep their defaults.',
  // A sweep only runs it after such a warning.
  appliesTo: () => false,
  keepsDefaults: true,
  install() {},
};

/** The seeds that these outcomes call for. */
export const calmSeedsAfter = (outcomes: readonly Outcome[]): string[] =>
  outcomes.some(({ violations }) => violations.some(needsCalmRun))
    ? [1, 2, 3].map((number) => `${number}+${calm.name}`)
    : [];
