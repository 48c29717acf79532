/** Where a machine has rolled back its state. No message leads from there to a violation, because what is gone causes nothing. */
import type { StateDifference } from '../steps.ts';
import type { Turns } from './turns.ts';

/** By how much a change has raised an integer; 0 for any other change. */
const growthOf = (difference: StateDifference): number =>
  difference.type === 'set' && Number.isInteger(difference.from) && Number.isInteger(difference.to)
    ? Number(difference.to) - Number(difference.from)
    : 0;

/** The changes in which a counter goes down, in a turn or with a restart. A field that falls about as far as it rises is no counter. */
export function setbacksIn(turns: Turns): Set<StateDifference> {
  const ofTurns = turns.all.flatMap(({ differences }) => differences);
  const counters = new Set<string>();
  for (const [path, changes] of Map.groupBy(ofTurns, ({ path }) => path)) {
    // Nested numbers are mostly a machine's guesses about others, which it often corrects.
    if (path.includes('.')) continue;
    const growths = changes.map(growthOf);
    const rises = growths.filter((growth) => growth > 0);
    const falls = growths.filter((growth) => growth < 0);
    if (rises.length >= 2 * falls.length && sumOf(rises) >= -2 * sumOf(falls) && rises.length > 0)
      counters.add(path);
  }
  const all = [...ofTurns, ...turns.restarts.flatMap(({ differences }) => differences)];
  return new Set(all.filter((difference) => counters.has(difference.path) && growthOf(difference) < 0));
}

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, number) => sum + number, 0);
