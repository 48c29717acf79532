/** The variables of a protocol's module never survive a crash unnoticed. */
import { expect, test, vi } from 'vitest';
import { assertBody, type BodyOptions } from '../../sim/main.ts';
import { forgetful } from './module-variable.ts';

async function afterCrash(protocol: NonNullable<BodyOptions['protocol']>): Promise<unknown> {
  let value: unknown;
  await assertBody('a crash', { protocol, seeds: 1, checks: [] }, async (world) => {
    await world.client().put('x', 1);
    world.kill('n1');
    world.restart('n1');
    await world.sleep('1s');
    value = await world.client().get('x');
  });
  return value;
}

test('a protocol that is imported loses them', async () => {
  expect(await afterCrash(forgetful)).toBeNull();
});

test('a protocol that no module exports keeps them, with a warning', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  expect(await afterCrash({ ...forgetful, name: 'copy' })).toBe(1);
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('"copy"'));
});
