/** Ordinary programs that fulfil contracts. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import { onceUnlessRelease } from '../../release.ts';
import { check } from '../../results.ts';

const fixture = (name: string) => fileURLToPath(new URL(`fixtures/${name}.js`, import.meta.url));
const options = { seed: '1', shrink: false, ...onceUnlessRelease };
const sweep = (machine: object, workload: object) =>
  check({ faults: [], machines: { n: machine }, workload } as ScenarioValue, options);
const families = (type: string, BUG = 'none') =>
  sweep({ run: fixture('families'), env: { BUG } }, { type, clients: 2, rate: 5 });

test.each([
  ['transfer', 'atomic-commitment'],
  ['book', 'saga-order'],
  ['cache', 'fresh-as-promised'],
])('a program serves the workload %s through its exports, and is judged by %s', async (type, name) => {
  expect((await families(type)).outcomes[0]!.verdict).toBe('passed');
  const { violations } = (await families(type, 'wrong')).outcomes[0]!;
  expect(violations.map((violation) => violation.check)).toContain(name);
});

test.each(['book', 'cache'])(
  'with the workload %s, a program may change its arguments, and return sets, numbers as text, or anything from a write',
  async (type) => {
    const { outcomes } = await sweep({ run: fixture('loose-families') }, { type, clients: 2, rate: 5 });
    expect(outcomes[0]).toMatchObject({ violations: [], verdict: 'passed', operations: { info: 0 } });
  },
);

test.each([
  ['optimistic-store', { type: 'txn', isolation: 'serializable', keys: 3 }, 'transactions-isolated'],
  ['streams', { type: 'events' }, 'events-delivered'],
])('the program %s is called through the objects that it returns', async (name, workload, check) => {
  const outcomeWith = async (BUG: string) =>
    (await sweep({ run: fixture(name), env: { BUG } }, { clients: 3, rate: 20, ...workload })).outcomes[0]!;
  expect(await outcomeWith('none')).toMatchObject({ violations: [], verdict: 'passed' });
  expect((await outcomeWith('wrong')).violations[0]?.check).toBe(check);
});

test('a program without transactions is told which function to export', async () => {
  await expect(
    sweep({ run: fixture('streams') }, { type: 'txn', isolation: 'serializable' }),
  ).rejects.toThrow('no program exports a function called begin or execute');
});

test('the exports of a client may be spread over programs that start at different times', async () => {
  const machines = { teller: fixture('refusing-teller'), ledger: fixture('slow-ledger') };
  const workload = { type: 'transfer', clients: 2, rate: 5, reads: 50 };
  // The teller refuses every transfer.
  const scenario = { faults: [], machines, workload, checks: ['promises-kept'], atLeast: { operations: 0 } };
  const { outcomes } = await check(scenario as ScenarioValue, options);
  expect(outcomes[0]!.violations).toEqual([]);
  expect(outcomes[0]!.operations.ok).toBeGreaterThan(0);
});

test('a missing constant is named before any seed runs', async () => {
  await expect(families('transfer', 'no-constant')).rejects.toThrow(
    'no program exports a constant called openingBalance',
  );
});

test('a service gets the checks of the facts that it reports, although its workload only sends requests', async () => {
  const { outcomes } = await sweep(
    { run: fixture('voting-server') },
    { requests: { pay: 'POST http://n/pay' } },
  );
  expect(outcomes[0]!.violations[0]?.check).toBe('atomic-commitment');
});

const hidden = { run: fixture('computed-import') };
const requests = { requests: { pay: 'POST http://n/pay' } };

test('facts are checked although no file that is known before the run reports them', async () => {
  const scenario = { faults: [], machines: { n: hidden }, workload: requests } as ScenarioValue;
  const { outcomes, checks } = await check(scenario, options);
  expect(outcomes[0]!.violations[0]?.check).toBe('atomic-commitment');
  expect(checks).toHaveProperty('atomic-commitment');
  expect(checks).not.toHaveProperty('fencing');
});

test('a scenario that lists its checks gets no others', async () => {
  const scenario = { faults: [], machines: { n: hidden }, workload: requests, checks: ['progress'] };
  const { outcomes } = await check(scenario as ScenarioValue, options);
  expect(outcomes[0]!.verdict).toBe('passed');
});
