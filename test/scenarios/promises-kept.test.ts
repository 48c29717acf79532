import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { elementsOf, judgeTotals, type Ledger } from '../../scenarios/general/promises-kept.ts';
import type { Operation } from '../../sim/check/index.ts';

const counter: Ledger = {
  effectsOf: ({ f, value }) => (f === 'add' ? [{ name: 'sum', amount: value as number }] : []),
  totalsOf: ({ f, output }) => (f === 'read' ? new Map([['sum', output as number]]) : undefined),
};

const set: Ledger = {
  effectsOf: ({ f, value }) => (f === 'add' ? [{ name: String(value), amount: 1 }] : []),
  totalsOf: elementsOf('read'),
};

const add = (value: number, type: Operation['type'], call: number, end: number): Operation =>
  ({ process: call, client: 'c1', f: 'add', value, type, call, return: end }) as Operation;

/** It lasts from 10 to 13. */
const read = (output: unknown): Operation => ({
  process: 99,
  client: 'c2',
  f: 'read',
  type: 'ok',
  output,
  call: 10,
  return: 13,
});

test.each([
  ['an acknowledged element', 'passed', add(7, 'ok', 0, 1), [7]],
  ['the loss of an acknowledged element', 'failed', add(7, 'ok', 0, 1), []],
  ['an element that is being added', 'passed', add(7, 'ok', 9, 11), []],
  ['an element whose outcome is unknown', 'passed', add(7, 'info', 0, 1), [7]],
  ['an element that was refused', 'failed', add(7, 'fail', 0, 1), [7]],
  ['an element from the future', 'failed', add(7, 'ok', 14, 15), [7]],
])('%s has %s', (_, verdict, operation, output) => {
  expect(judgeTotals([operation, read(output)], set).verdict).toBe(verdict);
});

test('a saga may show what it undoes later', () => {
  expect(judgeTotals([add(7, 'fail', 0, 12), read([7])], { ...set, isDirty: true }).verdict).toBe('passed');
});

test('without a read, nothing is known', () => {
  expect(judgeTotals([add(7, 'ok', 0, 1)], set).verdict).toBe('inconclusive');
});

test('with steps of one, it accepts exactly the totals that some choice of the uncertain operations gives', async () => {
  const anyAdd = fc
    .tuple(
      fc.constantFrom(1, -1),
      fc.constantFrom('ok', 'fail', 'info'),
      fc.constantFrom([0, 1], [2, 11], [12, 14], [14, 15]),
    )
    .map(([value, type, [call, end]]) => add(value, type, call, end));
  const possible = (adds: readonly Operation[]) =>
    adds.reduce(
      (sums, { type, value, call, return: end }) => {
        if (type === 'fail' || call > 13) return sums;
        const added = sums.map((sum) => sum + (value as number));
        return type === 'ok' && end! < 10 ? added : sums.concat(added);
      },
      [0],
    );
  await fc.assert(
    fc.property(fc.array(anyAdd, { maxLength: 6 }), fc.integer({ min: -4, max: 4 }), (adds, total) => {
      const { verdict } = judgeTotals([...adds, read(total)], counter);
      expect(verdict).toBe(possible(adds).includes(total) ? 'passed' : 'failed');
    }),
    { seed: 1, numRuns: 500 },
  );
});
