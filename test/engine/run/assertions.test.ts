/** `skerry/assert` in a simulation, and outside. */
import { expect, test } from 'vitest';
import { always, reachable, sometimes } from '../../../protocols/assert.ts';
import type { Violation } from '../../../sim/check/index.ts';
import { Assertions, uncaughtViolation } from '../../../sim/engine/run/judging/assertions.ts';
import { makePump } from '../../../sim/sandbox/guards/pump.ts';
import { ms, worldOf } from '../world/fixture.ts';

/** The assertions of a run in which one host runs a program. */
async function assertionsOf(program: (kill: () => void) => void | Promise<void>) {
  const violations: Violation[] = [];
  const world = worldOf({ servers: { n1: () => program(() => world.machine('n1').kill('keep')) } });
  const assertions = new Assertions(world, (violation) => violations.push(violation));
  await world.run(assertions.watching(await makePump()));
  return { violations, sometimes: assertions.sometimes };
}

test('a condition that is not always true is a violation', async () => {
  const { violations } = await assertionsOf(async () => {
    always(true, 'right');
    await null;
    always(false, 'wrong');
  });
  expect(violations).toMatchObject([{ check: 'assertions', about: { hosts: ['n1'] } }]);
  expect(violations[0]?.message).toContain('wrong');
  expect(violations[0]?.atUs).toBeLessThan(10 * ms);
});

test('a run records which conditions were true at least once, and which lines were reached', async () => {
  const { sometimes: seen } = await assertionsOf(() => {
    for (const size of [1, 2, 1]) {
      sometimes(size === 2, 'two');
      sometimes(size === 3, 'three');
    }
    reachable('the end');
  });
  expect(seen).toEqual({ two: true, three: false, 'the end': true });
});

test('a program that was killed asserts nothing', async () => {
  const { violations } = await assertionsOf((kill) => {
    kill();
    always(false, 'too late');
  });
  expect(violations).toEqual([]);
});

test('nothing happens outside a simulation', async () => {
  await assertionsOf(() => {});
  expect(always(false, 'wrong')).toBeUndefined();
});

test('the name of an uncaught error masks keys but not articles, and ends with a whole word', () => {
  const nameOf = (message: string) => uncaughtViolation('n1', { name: 'Error', message }, 0).cause!.name;
  expect(nameOf('did not expect to receive a response')).toContain('receive a response');
  expect(nameOf('key a has no value')).toBe(nameOf('key b has no value'));
  expect(nameOf('unreachable '.repeat(20))).toMatch(/ unreachable…$/);
});
