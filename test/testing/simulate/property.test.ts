/** `simulate` inside the properties of fast-check. */
import { fc, test } from '@fast-check/vitest';
import { expect, onTestFinished } from 'vitest';
import { simulate } from '../../../sim/sim.ts';
import type { Sim } from '../../../sim/testing/simulate/types.ts';
import { checkProperty } from '../../check-property.ts';
import { Lab } from './lab.ts';
import { Store } from './store.ts';

const writes = (values: readonly number[], isFaulty: boolean) => async (sim: Sim) => {
  const nodes = await sim.machines(
    'n',
    3,
    (m) => new Store(m.peers, { request: m.request, onRequest: m.onMessage }, isFaulty),
  );
  for (const value of values) {
    await nodes[0].put('k', value);
    for (const node of nodes) expect(await node.get('k')).toBe(value);
  }
};

const lists = fc.array(fc.nat(9));

test.prop([lists], { numRuns: 20 })('a correct store passes test.prop', (values) =>
  simulate(writes(values, false)),
);

test('a failure shrinks to the fewest values that still meet their fault', async () => {
  const lab = new Lab();
  const { counterexample, errorInstance } = await checkProperty(
    fc.property(lists, (values) => lab.simulate({}, writes(values, true))),
  );
  expect(counterexample![0]).toHaveLength(2);
  expect((errorInstance as Error).message).toMatch(/^expected .*sent .* earlier/s);
  expect(lab.saved).toHaveLength(1);
});

test('each call is one run, and one without a fault is discarded', async () => {
  const lab = new Lab();
  let runs = 0;
  const counted = (values: number[]) => (sim: Sim) => ++runs && writes(values, false)(sim);
  const details = await checkProperty(
    fc.property(lists, (values) => lab.simulate({}, counted(values))),
    { numRuns: 20 },
  );
  // The first call runs its seed twice.
  expect(details).toMatchObject({ failed: false, numRuns: 20, numSkips: runs - 21 });
  expect(details.numSkips).toBeGreaterThan(0);
});

test('a property in which no fault ever has an effect fails, and is not shrunk towards that', async () => {
  const lab = new Lab();
  const property = fc.property(lists, () => lab.simulate({}, () => {}));
  const { errorInstance, numShrinks } = await checkProperty(property);
  expect([(errorInstance as Error).message, numShrinks]).toEqual([
    expect.stringContaining('none had an effect'),
    0,
  ]);
});

test('with faults: [], nothing is discarded', async () => {
  const lab = new Lab();
  const property = fc.property(lists, (values) => lab.simulate({ faults: [] }, writes(values, true)));
  expect(await checkProperty(property, { numRuns: 10 })).toMatchObject({ failed: false, numSkips: 0 });
});

test('a property may abandon its call, as fast-check does when its time is up', async () => {
  const calls: Promise<unknown>[] = [];
  onTestFinished(async () => void (await Promise.all(calls)));
  const abandonSecond = async () => {
    calls.push(simulate({ faults: [] }, (sim) => sim.sleep('1s')));
    await calls[0];
  };
  await fc.assert(fc.property(lists, abandonSecond), { numRuns: 2 });
  expect(calls).toHaveLength(2);
});

test.each([
  ['no plugin', []],
  ['a timeout', [fc.timeout(60_000)]],
  ['a time limit', [fc.interruptAfterTimeLimit(60_000)]],
  ['hooks', [fc.beforeEach(async () => {}), fc.afterEach(async () => {})]],
])('a call after an await still runs one seed, with %s', async (_, plugins) => {
  let runs = 0;
  const property = fc.property(lists, async () => {
    await new Promise(setImmediate);
    await simulate({ faults: [] }, () => void runs++);
  });
  await fc.assert(property, { numRuns: 3, plugins });
  // The first call runs its seed twice.
  expect(runs).toBe(4);
});
