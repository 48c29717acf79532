/** Damaged and random histories: every text is either refused with a line, or judged. Long runs try many more. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkers, HistoryError, type Operation, operationLine, readHistory } from '../../sim/check/index.ts';
import { mutated } from './formats/pieces.ts';
import { historyFrom } from './models/reference.ts';
import { references } from './models/references.ts';

const isLong = process.env.SKERRY_LONG === '1';
/** Enough for small histories, and bounded for all others. */
const steps = 20_000;

const eventLines = (operation: Operation): string[] => {
  const { process, f, key, value, output, type } = operation;
  const event = (kind: string, what: unknown): string =>
    JSON.stringify({ process: process, type: kind, f, key, value: what });
  return [event('invoke', value), event(type, type === 'ok' ? output : value)];
};

/** The ways to write a history down. */
const notations: readonly ((history: readonly Operation[]) => string)[] = [
  (history) => history.map(operationLine).join('\n'),
  (history) => `[\n${history.map(operationLine).join(',\n')}\n]`,
  (history) => history.flatMap(eventLines).join('\n'),
  (history) =>
    history
      .flatMap(eventLines)
      .map((line) => line.replace(/"(\w+)":/g, ':$1 ').replace(/:type "(\w+)"/, ':type :$1'))
      .join('\n'),
];

const histories = fc
  .record({
    reference: fc.constantFrom(...references),
    seed: fc.nat(1_000_000),
    notation: fc.constantFrom(...notations),
    shape: fc.record({
      operations: fc.integer({ min: 1, max: 25 }),
      processes: fc.integer({ min: 1, max: 12 }),
      unknownOneIn: fc.constantFrom(0, 5),
      wrongOneIn: fc.constantFrom(0, 8),
    }),
  })
  .map(({ reference, seed, notation, shape }) => ({
    name: reference.name,
    text: notation(historyFrom(reference, seed, shape)),
  }));

const damaged = histories.chain(({ name, text }) =>
  fc.oneof(fc.constant(text), mutated(text)).map((changed) => ({ name, text: changed })),
);

test('every history is refused with a line, or judged', { timeout: isLong ? 600_000 : 60_000 }, async () => {
  let judged = 0;
  await fc.assert(
    fc.property(damaged, fc.constantFrom(...checkers.keys()), ({ name, text }, other) => {
      const { operations, findings } = readHistory(text);
      for (const { line } of findings) expect(line).toBeGreaterThan(0);
      if (findings.length > 0) return;
      for (const checker of [name, other]) {
        try {
          checkers.get(checker)!.judge(operations, {}, { steps });
          judged++;
        } catch (error) {
          expect(error).toBeInstanceOf(HistoryError);
          expect((error as HistoryError).at).toBeDefined();
        }
      }
    }),
    { numRuns: isLong ? 30_000 : 600, ...(!isLong && { seed: 1 }) },
  );
  expect(judged).toBeGreaterThan(isLong ? 10_000 : 200);
});
