/** Values of fast-check's arbitraries. Each follows from a seed and a path through its simpler values, so that a file can name it. */

import { inspect } from 'node:util';
import seedrandom from 'seedrandom';
import { propertiesOf } from '../check/plain.ts';

/** The part of fast-check's `Arbitrary` that gives the type of its values. */
export interface Arbitrary<T> {
  generate(random: never, bias: number | undefined): { readonly value: T };
}

/** The values of a run. */
export interface DrawnValues {
  readonly seed: string;
  /** For each draw, in order: which of the simpler values was taken, again and again. */
  readonly paths: readonly (readonly number[])[];
}

interface Generated {
  readonly value: unknown;
  /** The same without a copy, which is what `shrink` expects. */
  readonly value_: unknown;
  readonly context: unknown;
}

interface Shrinkable {
  generate(random: object, bias: number | undefined): Generated;
  shrink(value: unknown, context: unknown): Iterable<Generated>;
}

/** By its methods, because a project may have several copies of fast-check, or none. */
export const isArbitrary = (value: unknown): value is Arbitrary<unknown> =>
  typeof value === 'object' && value !== null && 'generate' in value && 'canShrinkWithoutContext' in value;

type Alea = seedrandom.StatefulPRNG<seedrandom.State.Alea>;

/** The methods of fast-check's `Random`, so that a project without fast-check can use everything else. */
function randomOf(source: Alea): object {
  return {
    nextInt: (min: number, max: number) => min + Math.floor(source.double() * (max - min + 1)),
    nextBigInt(min: bigint, max: bigint) {
      let wide = 0n;
      for (let left = (max - min + 1n) << 32n; left > 0n; left >>= 32n)
        wide = (wide << 32n) + BigInt(source.int32() >>> 0);
      return min + (wide % (max - min + 1n));
    },
    clone: () => randomOf(seedrandom.alea('', { state: source.state() })),
  };
}

/** One in so many seeds prefers small and extreme values. */
const biasedOdds = 4;

/** The commands in a value of `fc.commands`. */
function commandsIn(value: unknown): { hasRan: boolean }[] {
  const { commands } = propertiesOf(value);
  return Array.isArray(commands) ? commands.filter((command) => 'hasRan' in propertiesOf(command)) : [];
}

function simplerThan(arbitrary: Shrinkable, { value_: value, context }: Generated): Iterator<Generated> {
  // `fc.commands` drops the commands that have not run, and this value has only been generated again.
  for (const command of commandsIn(value)) command.hasRan = true;
  return arbitrary.shrink(value, context)[Symbol.iterator]();
}

/** Undefined if the path leads nowhere. */
function generate(
  given: Arbitrary<unknown>,
  { seed, paths }: DrawnValues,
  index: number,
): Generated | undefined {
  const arbitrary = given as unknown as Shrinkable;
  const source = seedrandom.alea(`${seed} ${index}`, { state: true });
  let current: Generated | undefined = arbitrary.generate(
    randomOf(source),
    source() * biasedOdds < 1 ? 2 : undefined,
  );
  for (const step of paths[index] ?? []) {
    const simpler = simplerThan(arbitrary, current);
    for (let skipped = 0; skipped < step; skipped += 1) simpler.next();
    current = simpler.next().value;
    if (current === undefined) return undefined;
  }
  return current;
}

/** The draws of one run. */
export class Draws {
  readonly drawn: DrawnValues;
  readonly #arbitraries: Arbitrary<unknown>[] = [];
  readonly #texts: (() => string)[] = [];
  readonly #generators: (() => unknown)[] = [];

  constructor(drawn: DrawnValues) {
    this.drawn = drawn;
  }

  /** The values so far, for a report. */
  get texts(): string[] {
    return this.#texts.map((text) => text());
  }

  /** Like `texts`, but they do not depend on what the run has done with the values. */
  get generatedTexts(): string[] {
    return this.#generators.map((again) => {
      const value = again();
      const commands = commandsIn(value);
      return commands.length > 0 ? commands.join() : textOf(value);
    });
  }

  next<T>(arbitrary: Arbitrary<T>): T {
    const index = this.#arbitraries.push(arbitrary) - 1;
    // A saved path leads nowhere if the arbitrary has changed since.
    const again = () =>
      (generate(arbitrary, this.drawn, index) ?? generate(arbitrary, { ...this.drawn, paths: [] }, index)!)
        .value;
    this.#generators.push(again);
    const value = again();
    // The test may change the value. Commands, however, only print those of them that have run.
    this.#texts.push(() => (commandsIn(value).length > 0 ? String(value) : textOf(again())));
    return value as T;
  }

  /**
   * Takes simpler values for as long as the failure stays.
   * @param fails tries other values, and returns the draws of that run if it has failed in the same way
   */
  async shrink(
    fails: (drawn: DrawnValues) => Promise<Draws | undefined>,
    isSpent: () => boolean,
  ): Promise<void> {
    let best: Draws = this;
    for (let [index, step] = [0, 0]; index < best.#arbitraries.length && !isSpent();) {
      const { seed, paths } = best.drawn;
      const longer = best.#arbitraries.map((_, at) => [
        ...(paths[at] ?? []),
        ...(at === index ? [step] : []),
      ]);
      const drawn = { seed, paths: longer };
      if (generate(best.#arbitraries[index]!, drawn, index) === undefined) {
        [index, step] = [index + 1, 0];
        continue;
      }
      const smaller = await fails(drawn);
      [best, step] = smaller === undefined ? [best, step + 1] : [smaller, 0];
    }
  }
}

const textOf = (value: unknown): string => inspect(value, { breakLength: Infinity, compact: true, depth: 5 });
