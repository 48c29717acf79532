import { expect, test } from 'vitest';
import { Choices } from '../../../sim/engine/kernel/choices.ts';
import { ProcessIds } from '../../../sim/engine/world/programs/process-ids.ts';

/** The different sequences of ids that ten seeds give three boots. */
function sequences(mayChange: boolean): Set<string> {
  const ofSeed = (seed: number) => {
    const [ids, choices] = [Object.assign(new ProcessIds(), { mayChange }), new Choices(String(seed))];
    return [1, 2, 3].map((boot) => ids.ofBoot(boot, choices)).join();
  };
  return new Set(Array.from({ length: 10 }, (_, seed) => ofSeed(seed)));
}

test('the seed decides whether a restarted process gets its old id', () => {
  expect(sequences(true)).toEqual(new Set(['1,1,1', '1,1001,2001']));
});

test('runs that are compared with each other keep their ids', () => {
  expect(sequences(false)).toEqual(new Set(['1,1,1']));
});
