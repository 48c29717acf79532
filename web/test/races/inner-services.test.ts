import { expect, test } from 'vitest';
import type { Scenario } from '../../../sim/engine/index.ts';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import { mayYetListen } from '../../races/lab/engine-bench.ts';

const query = { host: 'stock', store: 'postgres' } as Access;

test.each([
  ['has done nothing yet', {}, [], true],
  ['uses a store, as a worker does', {}, [query], false],
  ['uses a store, and is called by another', { STOCK_URL: 'http://stock:3000' }, [query], true],
])('experiments may wait for a program that does not listen and %s', (_, env, log, waits) => {
  const machines = {
    orders: { kind: 'program', env },
    stock: { kind: 'program' },
  } as unknown as Scenario['machines'];
  expect(mayYetListen({ id: 'stock', entry: 'stock', up: true, listened: [] }, machines, log)).toBe(waits);
});
