/** Each case of the gallery fails as its scenario expects, and its fix passes under the same faults. */
import { describe, expect, test } from 'vitest';
import type { AssertOptions } from '../../../sim/main.ts';
import {
  hasPackages,
  hasPrisma,
  inPackages,
  withoutPackages,
  withoutPrisma,
} from '../../../test/packages/installed.ts';
import { hasServers, withoutServers } from '../../../test/programs/databases/servers.ts';
import { isRelease } from '../../../test/release.ts';
import { check } from '../../../test/results.ts';

/** The scenario that fails, that of its fix, and what the violation must name. */
const cases = [
  ['lost-update/broken', 'lost-update/fixed', 'linearizable'],
  ['write-skew/broken', 'write-skew/fixed', 'a doctor is on call'],
  ['lock/pause', 'lock/pause-fixed', 'no number is used twice'],
  ['lock/failover', 'lock/failover-fixed', 'no number is used twice'],
  ['cache-aside/broken', 'cache-aside/fixed', 'a read returns the latest price'],
  ['dual-write/broken', 'dual-write/fixed', 'every order is announced'],
  ['postgresjs-transaction/broken', 'postgresjs-transaction/fixed', 'transfers keep the total'],
  ['postgresjs-queue/broken', 'postgresjs-queue/fixed', 'the queries of a failed transaction settle'],
  ['prisma-max-wait/broken', 'prisma-max-wait/fixed', 'an acknowledged write is visible'],
  ['bullmq-outage/broken', 'bullmq-outage/fixed', 'the worker takes jobs again'],
  ['ioredis-handshake/broken', 'ioredis-handshake/fixed', 'the client reconnects'],
  ['redlock-expiry/broken', 'redlock-expiry/fixed', 'a lock that was just acquired has not expired'],
] as const;

/** Only a release runs the cases whose faults and libraries `test/packages` and `races.slow.test.ts` have, too. */
const chosen = cases.filter(
  ([broken]) => isRelease || !/^(write-skew|lock|cache-aside|dual-write)\//.test(broken),
);

const run = (name: string, options: AssertOptions) =>
  check(inPackages(`gallery/${name}.yaml`), { jobs: 0, shrink: false, twice: false, ...options });

describe.skipIf(!hasPackages || !hasServers)(`the gallery (${withoutPackages}; ${withoutServers})`, () => {
  test.for(chosen)('%s fails, and %s passes', async ([broken, fixed, violated], { skip }) => {
    skip(broken.startsWith('prisma') && !hasPrisma, withoutPrisma);
    const failing = await run(broken, { bail: true });
    expect(failing).toMatchObject({ verdict: 'failed', text: '' });
    expect(failing.outcomes.flatMap(({ violations }) => violations)[0]?.message).toContain(violated);
    // The fence must stop a holder in some seed, and does in about half of them.
    const seeds = broken.startsWith('lock') ? 8 : isRelease ? 4 : 1;
    expect(await run(fixed, { seeds })).toMatchObject({ verdict: 'passed', text: '' });
  });
});
