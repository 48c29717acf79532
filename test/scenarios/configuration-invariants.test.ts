import { expect, test } from 'vitest';
import { configurationChecks } from '../../scenarios/coordination/configure.ts';

type Values = readonly (readonly [name: string, value: number])[];

/** The verdict on clients that look at their copies of the configuration, one after the other. */
function verdictOn(...copies: readonly Values[]): string {
  const whole = configurationChecks.find(({ name }) => name === 'configuration-whole');
  if (whole?.kind !== 'history') throw new TypeError('not a check of a history');
  const history = copies.map((values, at) => ({
    process: at,
    client: `c${at}`,
    call: 2 * at,
    return: 2 * at + 1,
    type: 'ok' as const,
    f: 'look',
    output: { revision: at, ageUs: 0, values },
  }));
  return whole.judge({ history } as never, {}).verdict;
}

/** The verdict on operations that end one after the other. */
function verdictOnChanges(...changes: readonly (readonly [f: string, value: number, revision: number])[]) {
  const based = configurationChecks.find(({ name }) => name === 'configuration-based');
  if (based?.kind !== 'history') throw new TypeError('not a check of a history');
  const history = changes.map(([f, value, output], at) => ({
    process: at,
    client: `c${at}`,
    call: 2 * at,
    return: 2 * at + 1,
    type: 'ok' as const,
    f,
    value,
    output,
  }));
  return based.judge({ history } as never, {}).verdict;
}

test('configuration-based: nothing has changed between the basis of a change and its revision', () => {
  expect(verdictOnChanges(['change', 1, 3], ['replace', 3, 4], ['change', 2, 5])).toBe('passed');
  expect(verdictOnChanges(['change', 1, 3], ['replace', 0, 4]), 'from a client without a copy').toBe(
    'failed',
  );
  expect(verdictOnChanges(['replace', 2, 3], ['replace', 2, 4]), 'two clients at the same time').toBe(
    'failed',
  );
  expect(verdictOnChanges(['change', 1, 3]), 'there was no such change').toBe('inconclusive');
});

test('configuration-whole: a copy has all of one change, and nothing of another', () => {
  const change: Values = [
    ['a', 4],
    ['b', 4],
  ];
  expect(verdictOn(change, [], change, [['a', 5]])).toBe('passed');
  expect(
    verdictOn([
      ['a', 4],
      ['b', 3],
    ]),
    'a setting of an earlier change',
  ).toBe('failed');
  expect(verdictOn(change, [['a', 4]]), 'a setting is missing').toBe('failed');
  expect(verdictOn([]), 'nothing was seen').toBe('inconclusive');
});
