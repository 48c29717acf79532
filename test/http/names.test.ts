/** What skerry guesses from the words of a URL. */
import { expect, test } from 'vitest';
import { guesses } from '../../sim/http/guesses.ts';
import { withoutIds } from '../../sim/programs/requests.ts';

test.each([
  '/logout',
  '/auth/sign-out',
  '/logoff',
  '/logoutall',
  '/user_logout',
  '/trpc/auth.logoutAll',
  'sign out',
])('%s is a logout', (name) => expect(guesses.logout.test(name)).toBe(true));

test.each(['/documents/1/sign-off', '/jobs/1/log-output', '/blog-outline', '/catalog/out'])(
  '%s is not a logout',
  (name) => expect(guesses.logout.test(name)).toBe(false),
);

test.each([
  ['POST /orders/17/pay?retry=1', 'POST /orders/*/pay'],
  ['/v1beta/users/ann@example.org', '/v1beta/users/*'],
  ['/oauth2/v2', '/oauth2/v2'],
  ['/2010-04-01/Accounts/AC12', '/2010-04-01/Accounts/*'],
  ['/days/2025-01-31/bookings', '/days/*/bookings'],
])('%s without its ids is %s', (path, route) => expect(withoutIds(path, () => '*')).toBe(route));
