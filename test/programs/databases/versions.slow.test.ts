/** A step of `.ci/release` that names its servers must really get those, and not the ones that Debian has installed. */
import { expect, test } from 'vitest';
import { kinds } from '../../../sim/programs/databases/kinds.ts';
import { hasServers, withoutServers } from './servers.ts';

const titles = { postgresql: 'Postgres', 'redis-server': 'Redis', 'valkey-server': 'Valkey' };

test.skipIf(!hasServers)(
  `the first servers in PATH are used, and named with their versions (${withoutServers})`,
  () => {
    const used = Object.values(kinds)
      .map(({ installed }) => installed().title)
      .join(', ');
    expect(used).toMatch(/^Postgres \d+\.\d+, (Redis|Valkey) \d+\.\d+/);
    for (const [, name, version] of (process.env.SKERRY_SERVERS ?? '').matchAll(/(\S+)=(\d+)/g))
      expect(used).toContain(`${titles[name as keyof typeof titles]} ${version}.`);
  },
);
