/** Finds out where two runs of one seed differ. */

import type { Difference, Outcome, Tap } from '../../engine/index.ts';
import { hasLostDatabase } from '../../engine/verdict/reason.ts';
import { processFrames, stackHere } from '../../sandbox/guards/nondeterminism.ts';

/** How many words of the first run are kept for the comparison. Differences beyond them are found, but not located. */
const wordsMax = 5_000_000;

interface TwiceOptions {
  /** Is called between the two runs. */
  between?(): Promise<unknown>;
  /** May repeat the first run in a way of its own. Nothing else is run if that gives the same fingerprint. */
  repeat?(first: Outcome): Promise<Outcome> | undefined;
}

/**
 * Runs one seed twice, and says how the runs differed.
 * @param run asks for a tap whenever it starts again
 */
export async function runTwice(
  run: (tap: () => Tap) => Promise<Outcome>,
  { between, repeat }: TwiceOptions = {},
): Promise<{ readonly outcome: Outcome; readonly difference?: Difference }> {
  const words: number[] = [];
  const outcome = await run(() => {
    words.length = 0;
    return (word) => {
      if (words.length < wordsMax) words.push(word | 0);
    };
  });
  // A run that has lost a service is not repeated: that failure depends on the real machine, and may take long.
  if (hasLostDatabase(outcome.reasons)) return { outcome };
  if ((await repeat?.(outcome))?.fingerprint === outcome.fingerprint) return { outcome };
  await between?.();
  let cause: Difference['cause'];
  const second = await run(() => {
    let next = 0;
    cause = undefined;
    return (word, moment) => {
      const isSame = next >= wordsMax || words[next] === (word | 0);
      next += 1;
      if (!isSame) cause ??= { ...moment(), stack: processFrames(stackHere()) };
    };
  });
  if (cause === undefined && outcome.fingerprint === second.fingerprint) return { outcome };
  return { outcome, difference: { ...differenceOf(outcome, second), ...(cause && { cause }) } };
}

/** The first difference between two recorded runs of one seed. */
function differenceOf(first: Outcome, second: Outcome): Difference {
  const fingerprints = [first.fingerprint, second.fingerprint] as const;
  const [left, right] = [first.record?.trace ?? [], second.record?.trace ?? []];
  for (let index = 0; index < Math.max(left.length, right.length); index += 1) {
    const events = [left[index], right[index]] as const;
    if (JSON.stringify(events[0]) !== JSON.stringify(events[1])) return { fingerprints, events };
  }
  return { fingerprints };
}
