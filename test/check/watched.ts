/** Invariants about exposed states, for tests: hosts show one state after another. */
import type { OptionValues } from '../../protocols/options.ts';
import type {
  FinalInvariant,
  Invariant,
  Observation,
  SometimesAssertion,
  Verdict,
  Violation,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/scenario/catalogue/content.ts';
import { violationsOf } from './violations.ts';

/**
 * By default, states are a second apart and belong to the first incarnation. The state `down` means that the host is
 * down.
 */
export type Shown = readonly [host: string, state: unknown, seconds?: number, incarnation?: number];

function* observations(shown: readonly Shown[]): Generator<Observation> {
  for (const [seq, [host, state, seconds = seq, incarnation = 1]] of shown.entries()) {
    const up = state !== 'down';
    yield { seq, atUs: seconds * 1_000_000, host, incarnation, up, state: up ? state : undefined };
  }
}

/** All violations of an *always* invariant. */
export function violationsIn(invariant: Invariant, ...shown: readonly Shown[]): Violation[] {
  const watcher = invariant.start();
  return [...observations(shown)]
    .map((observation) => watcher.observe(observation))
    .filter((violation) => violation !== undefined);
}

/** The hosts of each violation of an *always* invariant. */
export const hostsIn = (invariant: Invariant, ...shown: readonly Shown[]): (readonly string[])[] =>
  violationsIn(invariant, ...shown).map(({ about }) => about.hosts ?? []);

/** The verdict of an invariant about the end. */
export function verdictOf(invariant: FinalInvariant, ...shown: readonly Shown[]): Verdict {
  const watcher = invariant.start();
  for (const observation of observations(shown)) watcher.observe(observation);
  return watcher.judge();
}

/** The hosts of the first violation of an invariant about the end, or else the verdict. */
export function endOf(invariant: FinalInvariant, ...shown: readonly Shown[]): readonly string[] | string {
  const verdict = verdictOf(invariant, ...shown);
  const [first] = violationsOf(verdict);
  return first === undefined ? verdict.verdict : (first.about.hosts ?? []);
}

/** Whether a sometimes assertion came true. */
export function cameIn(invariant: SometimesAssertion, ...shown: readonly Shown[]): boolean {
  const watcher = invariant.start();
  return [...observations(shown)].map((observation) => watcher.observe(observation)).includes(true);
}

/** An *always* check with its options. */
export function alwaysNamed(checks: readonly Check[], name: string, options: OptionValues = {}): Invariant {
  const check = checks.find((candidate) => candidate.name === name);
  if (check?.kind !== 'always') throw new Error(`there is no always invariant "${name}"`);
  return { ...check, start: () => check.start(options) };
}

/** A check of the end with its options. */
export function finallyNamed(
  checks: readonly Check[],
  name: string,
  options: OptionValues = {},
): FinalInvariant {
  const check = checks.find((candidate) => candidate.name === name);
  if (check?.kind !== 'finally') throw new Error(`there is no finally invariant "${name}"`);
  return { ...check, start: () => check.start(options) };
}

export function sometimesNamed(checks: readonly Check[], name: string): SometimesAssertion {
  const check = checks.find((candidate) => candidate.name === name);
  if (check?.kind !== 'sometimes') throw new Error(`there is no sometimes assertion "${name}"`);
  return { ...check, start: () => check.start({}) };
}
