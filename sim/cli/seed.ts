/**
 * Checks the option `--seed`. This is separate from `arguments.ts`, because it loads the search strategies, which most
 * commands do not need.
 */
import { describeUnknownStrategy } from '../engine/search/seed.ts';
import { UsageError } from '../platform/usage-error.ts';

/**
 * The value of `--seed`.
 * @throws UsageError it names an unknown search strategy
 */
export function checkSeed(seed: string | undefined): string | undefined {
  const problem = seed === undefined ? undefined : describeUnknownStrategy(seed);
  if (problem !== undefined) throw new UsageError(problem);
  return seed;
}
