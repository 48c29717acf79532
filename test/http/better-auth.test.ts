import { expect, test } from 'vitest';
import type { Received } from '../../sim/http/messages.ts';
import { betterAuth } from '../../sim/http/routes/frameworks/better-auth.ts';

/** The paths that are found in a service which answers an empty sign-up, and then a path next to it, with these statuses. */
async function pathsFor(signUp: number, other: number): Promise<string[]> {
  const routes = await betterAuth.read({
    ask: async (_, url) => ({ status: url.endsWith('/email') ? signUp : other }) as Received,
    routes: [],
    objectsWith: () => [],
    mentions: () => false,
    expressApplications: () => [],
    refresh() {},
  });
  return routes.map(({ path }) => path);
}

test('a service that refuses an empty sign-up, and knows no path next to it, has the routes of better-auth', async () => {
  expect(await pathsFor(400, 404)).toContain('/api/auth/sign-in/email');
});

test('a store that accepts the sign-up as data, and refuses the next request as a duplicate, has none', async () => {
  expect(await pathsFor(201, 409)).toEqual([]);
});
