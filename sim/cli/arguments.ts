/** Parses option values. Errors say what was expected. */

import { availableParallelism } from 'node:os';
import { spelledAsKnown } from '../check/names/letter-case.ts';
import { didYouMean } from '../check/names/nearest.ts';
import { parseDuration } from '../engine/scenario/notation/units.ts';
import type { SeedChoice, Shard } from '../engine/search/seeds.ts';
import { joinPath } from '../platform/paths.ts';
import { UsageError } from '../platform/usage-error.ts';
import { commitVariables, currentCommit } from './commit.ts';

export { shellWord } from '../platform/shell.ts';

/** The number of seeds without --seed and --seeds, besides the pinned ones. */
export const seedsDefault = 20;
/** A sweep keeps an outcome for each seed in memory. */
export const seedsMax = 10_000_000;
export const jobsMax = 1024;
/** A timer of Node fires at once if it is set to more than 596 hours. */
export const realHoursMax = 500;

export function seedChoice(seed: string | undefined, seeds: string | undefined): SeedChoice {
  if (seed !== undefined) return { kind: 'one', seed };
  return seeds === undefined ? { kind: 'range', from: 1, to: seedsDefault } : seedRange(seeds);
}

function seedRange(text: string): SeedChoice {
  const hint = 'Write a count (--seeds 1000), a range (--seeds 1..5000) or commit:1000.';
  const ofCommit = /^commit:(\d{1,15})$/.exec(text);
  if (ofCommit !== null) return commitSeeds(Number(ofCommit[1]), text);
  const parts = /^(?:(\d{1,15})\.\.)?(\d{1,15})$/.exec(text);
  if (parts === null) throw new UsageError(`--seeds ${quoted(text)} is neither a count nor a range`, hint);
  const from = parts[1] === undefined ? 1 : Number(parts[1]);
  const to = Number(parts[2]);
  if (parts[1] === undefined && to === 0) throw new UsageError('--seeds 0 would run nothing', hint);
  if (from > to)
    throw new UsageError(
      `--seeds ${text} is empty: ${from} comes after ${to}`,
      `Write --seeds ${to}..${from}.`,
    );
  mustBeFew(to - from + 1, text);
  return { kind: 'range', from, to };
}

/** The same seeds on every machine that tests the commit, and others for every other commit. */
function commitSeeds(count: number, text: string): SeedChoice {
  if (count === 0)
    throw new UsageError(`--seeds ${text} would run nothing`, 'For example: --seeds commit:1000');
  mustBeFew(count, text);
  const commit = currentCommit();
  if (commit === undefined) {
    throw new UsageError(
      `--seeds ${text} needs a commit, and this folder is not in a git repository that has one`,
      `Without a checkout, set ${commitVariables.slice(0, -1).join(', ')} or ${commitVariables.at(-1)} to its hash.`,
    );
  }
  // Twelve digits are at most 15 decimal ones, so the seeds can also be given as a range.
  const from = Number.parseInt(commit.slice(0, 12), 16);
  return { kind: 'range', from, to: from + count - 1 };
}

function mustBeFew(count: number, text: string): void {
  if (count <= seedsMax) return;
  throw new UsageError(`--seeds ${text} is more than ${seedsMax} seeds`, 'Run them in several ranges.');
}

/** Reads `3/20`. */
export function parseShard(text: string | undefined): Shard | undefined {
  if (text === undefined) return undefined;
  const [, index, count] = /^(\d{1,6})\/(\d{1,6})$/.exec(text) ?? [];
  const shard = { index: Number(index), count: Number(count) };
  if (shard.index >= 1 && shard.index <= shard.count) return shard;
  const what =
    count === undefined || shard.count === 0
      ? 'is not a valid shard'
      : `does not exist: the shards are 1/${count} to ${count}/${count}`;
  throw new UsageError(`--shard ${quoted(text)} ${what}`, 'For the third of twenty machines: --shard 3/20');
}

export function positiveCount(option: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (/^[1-9]\d{0,9}$/.test(text)) return Number(text);
  throw new UsageError(`--${option} ${quoted(text)} is not a whole number above 0`);
}

/** How many runs at a time. Default: one per processor. */
export function jobCount(text: string | undefined): number {
  if (text === undefined) return availableParallelism();
  const count = /^\d{1,9}$/.test(text) ? Number(text) : 0;
  if (count >= 1 && count <= jobsMax) return count;
  throw new UsageError(
    `--jobs ${quoted(text)} is not a whole number from 1 to ${jobsMax}`,
    `Leave it out to use one per processor (${availableParallelism()} here).`,
  );
}

/** A positive duration in milliseconds. */
export function milliseconds(
  option: string,
  text: string | undefined,
  clock: 'real' | 'virtual' = 'real',
): number | undefined {
  if (text === undefined) return undefined;
  const read = parseDuration(text);
  if (!read.ok) {
    const { message, hint } = read.problem;
    throw new UsageError(`--${option}: ${message}`, hint && sentence(hint));
  }
  const typed = `--${option}${option.includes(' ') ? '=' : ' '}`;
  if (read.value === 0)
    throw new UsageError(
      `${typed}${text} is too short: the time must be more than 0`,
      `For example: ${typed}60s`,
    );
  if (clock === 'real' && read.value > realHoursMax * 3_600_000_000)
    throw new UsageError(
      `${typed}${text} is too long: the time must be at most ${realHoursMax}h`,
      `For example: ${typed}8h`,
    );
  return read.value / 1000;
}

/** The reporters that print to standard output, and those that write to a file. */
export interface Reporting {
  readonly printed: readonly string[];
  readonly files: readonly { readonly reporter: string; readonly path: string }[];
}

/** Where the `html` reporter writes if it is given no path. */
export const pageDefault = joinPath('.skerry', 'report.html');

/** Reads values such as `verbose` and `junit:report.xml`. The default reporter prints if all others write to files. */
export function reporting(asked: readonly string[], known: readonly string[]): Reporting {
  const printed = new Set<string>();
  const files: { reporter: string; path: string }[] = [];
  for (const word of asked) {
    if (word.includes(',')) {
      const repeated = word.replaceAll(',', ' --reporter ');
      throw new UsageError('--reporter takes one reporter at a time', `Write --reporter ${repeated}`);
    }
    const [written = '', named] = word.split(/:(.*)/s);
    const reporter = spelledAsKnown(written, known);
    const path = named ?? (reporter === 'html' ? pageDefault : undefined);
    if (!known.includes(reporter)) {
      throw new UsageError(
        `there is no reporter ${quoted(reporter)}`,
        near(reporter, known),
        `Reporters: ${known.join(', ')}. To write to a file: --reporter ${known.at(-1)}:PATH`,
      );
    }
    if (path === '') throw new UsageError(`--reporter ${word} needs a path after the colon`);
    if (path === undefined) printed.add(reporter);
    else files.push({ reporter, path });
  }
  return { printed: printed.size === 0 ? ['default'] : [...printed], files };
}

/** `Did you mean "x"?`, if a name is similar. */
export function near(name: string, known: readonly string[], prefix?: string): string | undefined {
  const question = didYouMean(name, known, prefix);
  return question && sentence(question);
}

/** A hint as a full sentence. */
export const sentence = (text: string): string =>
  text === ''
    ? ''
    : `${text[0]!.toUpperCase()}${text.slice(1)}${/[.?!:]$/.test(text) || /\d[a-z]*$/.test(text) ? '' : '.'}`;

export const quoted = (text: string): string => JSON.stringify(text);

/** A hint for an argument that is probably the value of an option. */
export function forgottenOption(
  word: string,
): { readonly option: string; readonly hint: string } | undefined {
  if (/^\d+(\+[\w+-]+)?$/.test(word))
    return {
      option: 'seed',
      hint: `a seed needs a scenario and --seed, as in skerry replay my.yaml --seed ${word}`,
    };
  return /^[\w.]+=/.test(word) ? { option: 'set', hint: `did you mean "--set ${word}"?` } : undefined;
}
