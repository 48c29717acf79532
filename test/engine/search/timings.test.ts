/** The other timings with which a fix is confirmed. */
import { expect, test } from 'vitest';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { readScenario } from '../../../sim/engine/index.ts';
import { parseSeed } from '../../../sim/engine/search/seed.ts';
import { retimed } from '../../../sim/engine/search/timings.ts';

test.each([
  ['a power failure', {}, [4, 8]],
  ['a kill that keeps what was written', { storage: 'keep' }, []],
])('syncs are only made slow if they can matter: %s', (_, kill, expected) => {
  const value = { protocol: 'raft', faults: [{ at: '1s', kill: { targets: ['n1'], ...kill } }] };
  const read = readScenario(value, { file: 'a.yaml', catalogue });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const slowsSyncs = (scenario: typeof read.scenario, number: number) =>
    retimed(scenario, parseSeed(`${number}+timing`), catalogue)[0].temporary?.['disk.sync'];
  const numbers = [1, 2, 3, 4, 5, 6, 7, 8];
  expect(numbers.filter((number) => slowsSyncs(read.scenario, number))).toEqual(expected);
  const synchronous = { ...read.scenario, assumes: { synchrony: true } } as typeof read.scenario;
  expect(slowsSyncs(synchronous, 4)).toBeUndefined();
});
