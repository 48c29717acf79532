/** Writes the histories on which skerry was compared with Porcupine, as JSON Lines, for timing other checkers. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { operationLine } from '../../sim/check/index.ts';
import { type Case, historyOf, plain } from './check.ts';

const cases: readonly Partial<Case>[] = [
  ...[10_000, 100_000, 1_000_000].flatMap((operations) =>
    [0, 5].flatMap((values) => [
      { operations, keys: 1000, clients: 5, values },
      { operations, keys: 1000, clients: 100, values },
      { operations, keys: 1000, clients: 20, values, unknownOneIn: 100 },
      { operations, keys: 1000, clients: 20, values, isStale: true },
    ]),
  ),
  { operations: 1000 },
  { operations: 10_000 },
  { operations: 100_000 },
  { operations: 1000, clients: 20 },
];

/** Returns the paths of the files. Only those with `stale` in their names are not linearizable. */
export function exportHistories(folder: string, operationsMax: number): string[] {
  mkdirSync(folder, { recursive: true });
  return cases
    .map((given) => ({ ...plain, ...given }))
    .filter(({ operations }) => operations <= operationsMax)
    .map((benchCase) => {
      const file = join(folder, `${formatCase(benchCase)}.jsonl`);
      const lines = historyOf(benchCase).map((operation) => `${operationLine(operation)}\n`);
      writeFileSync(file, lines.join(''));
      return file;
    });
}

function formatCase({ operations, keys, clients, values, unknownOneIn, isStale }: Case): string {
  const kind = isStale ? 'stale' : unknownOneIn > 0 ? 'timeouts' : 'valid';
  return `${operations}-operations-${keys}-keys-${clients}-clients-${values || 'distinct'}-values-${kind}`;
}
