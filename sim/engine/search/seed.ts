/**
 * The notation of seeds. The seed `17` decides all random choices of a run. A seed can add how the run searches for failures:
 *
 * - `17+events`: with the strategy of this name.
 * - `17+fault-free~label~3~9`: the draw with this label and ordinal is 9.
 * - `17+events~5000000.3`: the run of `17+events` until 5 s, given in microseconds. There the search injects a fault at the last near
 *   miss, and draws all later choices anew. 3 is the number of this attempt. It can have branches in turn: `17~5000000.3~7500000.1`.
 *
 * So a seed identifies one run, and a plain seed never changes its meaning because of these.
 */
import type { Seed, Strategy } from '../run/strategy.ts';
import { strategies } from './strategies/index.ts';
import { random } from './strategies/random.ts';
import { pairLabel, singleFaults } from './strategies/single-faults/strategy.ts';
import { injectAtBranches } from './strategies/steps/steps.ts';

const notation = /^(.*?)(?:\+([a-z-]+)((?:~[^~]+~\d+~\d+)*))?((?:~\d+\.\d+)*)$/s;

/**
 * Splits a seed into its parts. Any text is a seed: a `+` that is not followed by the name of a strategy is part of the
 * base.
 */
export function parseSeed(text: string): Seed {
  const [, prefix = '', name, written = '', branches = ''] = notation.exec(text)!;
  const strategy = strategies.find((known) => known.name === name);
  const base = strategy === undefined ? text.slice(0, text.length - branches.length) : prefix;
  const changes = new Map<string, Map<number, number>>();
  for (const [, label = '', ordinal, value] of strategy ? written.matchAll(/~([^~]+)~(\d+)~(\d+)/g) : []) {
    const values = changes.get(label) ?? new Map<number, number>();
    changes.set(label, values.set(Number(ordinal), Number(value)));
  }
  const redraws = [...branches.matchAll(/~(\d+)\.\d+/g)]
    .map(({ 0: branch, 1: atUs, index }) => ({
      atUs: Number(atUs),
      seed: base + branches.slice(0, index + branch.length),
    }))
    // A branch also replaces what an earlier one has drawn after that time.
    .filter(({ atUs }, place, all) => all.slice(place + 1).every((next) => next.atUs > atUs));
  const named = strategy ?? random;
  return { text, base, strategy: redraws.length > 0 ? withBranches(named) : named, changes, redraws };
}

const withBranches = (strategy: Strategy): Strategy => ({
  ...strategy,
  install(run) {
    strategy.install(run);
    injectAtBranches(run);
  },
});

/** What a seed ends with to name a strategy: `+events`, or nothing for the default one. */
export const formatSuffix = ({ name }: Strategy): string => (name === random.name ? '' : `+${name}`);

/** The seed with this number in the phase of single faults. */
export const singleFaultSeed = (number: number): string => `${number}${formatSuffix(singleFaults)}`;

/** A seed that only plays the pair of a fault and a step at this place of that phase. */
export const singlePairSeed = (base: string, place: number): string =>
  `${base}${formatSuffix(singleFaults)}~${pairLabel}~0~${place}`;

export const isOfSingleFaults = (seed: string): boolean => seed.endsWith(formatSuffix(singleFaults));

/** The error message for a seed such as `17+evnets`, which would silently run without a strategy; undefined for other seeds. */
export function describeUnknownStrategy(text: string): string | undefined {
  const name = /^\d+\+([a-z-]+)/.exec(text)?.[1];
  const names = strategies.map((strategy) => strategy.name);
  if (name === undefined || names.includes(name)) return undefined;
  return `the seed "${text}" names an unknown search strategy; the strategies are ${names.join(', ')}`;
}

/** The seed of a run that is equal to that of `seed` before this time. */
export const branchSeed = (seed: string, atUs: number, number: number): string => `${seed}~${atUs}.${number}`;

/** The seed without its branches. */
export const rootOf = (seed: string): string => seed.slice(0, seed.length - notation.exec(seed)![4]!.length);

export const isBranch = (seed: string): boolean => rootOf(seed) !== seed;

/** The same text for all branches that begin at one near miss. */
export const nearMissOf = (branch: string): string => branch.slice(0, branch.lastIndexOf('.'));
