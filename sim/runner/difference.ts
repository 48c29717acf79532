/** Finds out where two runs of one seed differ. */

import { processFrames } from '../guards/nondeterminism.ts';
import type { Difference, Moment, Outcome, Probe } from '../index.ts';

/** Later differences are found, but not located. */
const wordsMax = 5_000_000;

/**
 * Runs one seed twice, and says how the runs differed.
 * @param run asks for a probe whenever it starts again
 */
export async function runTwice(
  run: (probe: () => Probe) => Promise<Outcome>,
  between: () => Promise<unknown> = async () => {},
): Promise<{ readonly outcome: Outcome; readonly difference?: Difference }> {
  const comparison = new Comparison();
  const outcome = await run(comparison.first);
  await between();
  const difference = comparison.difference(outcome, await run(comparison.second));
  return { outcome, ...(difference !== undefined && { difference }) };
}

/** Observes one run and then another, and finds the first difference between them. */
class Comparison {
  readonly #first: number[] = [];
  #next = 0;
  #found: (Moment & { readonly stack: readonly string[] }) | undefined;

  readonly first = (): Probe => {
    this.#first.length = 0;
    return (word) => {
      if (this.#first.length < wordsMax) this.#first.push(word | 0);
    };
  };

  readonly second = (): Probe => {
    this.#next = 0;
    this.#found = undefined;
    return (word, moment) => {
      const same = this.#next >= wordsMax || this.#first[this.#next] === (word | 0);
      this.#next += 1;
      if (same || this.#found !== undefined) return;
      this.#found = { ...moment(), stack: processFrames(stackHere()) };
    };
  };

  /** @returns undefined if the program behaved the same in both runs */
  difference(first: Outcome, second: Outcome): Difference | undefined {
    const found = this.#found;
    if (found === undefined && first.fingerprint === second.fingerprint) return undefined;
    return { ...differenceOf(first, second), ...(found !== undefined && { cause: found }) };
  }
}

function stackHere(): string {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 50;
  try {
    return new Error('here').stack ?? '';
  } finally {
    Error.stackTraceLimit = limit;
  }
}

/** The first difference between two recorded runs of one seed. */
function differenceOf(first: Outcome, second: Outcome): Difference {
  const fingerprints = [first.fingerprint, second.fingerprint] as const;
  const [one, two] = [first.record?.trace ?? [], second.record?.trace ?? []];
  for (let index = 0; index < Math.max(one.length, two.length); index += 1) {
    const events = [one[index], two[index]] as const;
    if (JSON.stringify(events[0]) !== JSON.stringify(events[1])) return { fingerprints, events };
  }
  return { fingerprints };
}
