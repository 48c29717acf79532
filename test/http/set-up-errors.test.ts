/** How an error of `setup` or `login` is reported. */
import { expect, test } from 'vitest';
import { prepare } from '../../sim/http/workload/functions.ts';
import type { Memory } from '../../sim/http/workload/memory.ts';
import type { User } from '../../sim/http/workload/user.ts';

test.each([
  ['Error: no\n    at setup (file:///app/load.ts:7:3)\n    at /app/other.ts:1:1', ' at load.ts:7'],
  ['Error: no answer at 12:30:05\n    at /app/my load.ts:7:3', ' at my load.ts:7'],
  [undefined, ''],
])('the message names the innermost frame of the stack %j', async (stack, place) => {
  const identity = { values: {} } as Memory['setup'];
  const user = {
    host: { id: 'c1' },
    memory: { setup: identity, identityOf: () => identity },
  } as unknown as User;
  const setup = () => Promise.reject(Object.assign(new Error('no'), { stack }));
  const failure = await prepare(user, identity, { default: () => {}, setup }, 'setup');
  expect(failure?.message).toBe(`setup threw Error: no${place}`);
});
