/** Failure files replay without the servers, from their recorded replies. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { hasServers, withoutServers } from '../programs/databases/servers.ts';
import { isRelease } from '../release.ts';
import { failureIn, workplace } from './skerry.ts';

const here = workplace('built');

const scenario = `schema: 1
name: a key outlives its expiry
machines:
  db: { service: postgres }
  cache: { service: redis }
  standby: { service: redis, replicaOf: cache }
  app: { run: ./app.mjs }
duration: 600ms
recovery: 200ms
workload: { type: none, clients: 1 }
faults:
  - { at: 100ms, kill: { targets: [cache] }, restartAfter: 50ms }
`;

const program = (key: string) => `import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout } from 'node:timers/promises';

async function ask(command) {
  const socket = connect(6379, 'cache');
  socket.write(command + '\\r\\n');
  const [reply] = await once(socket, 'data');
  socket.destroy();
  return String(reply).trim();
}

await ask('SET ${key} 1 PX 200');
await setTimeout(300);
if ((await ask('EXISTS ${key}')) !== ':1') throw new Error('the write is lost');
`;

describe.skipIf(!hasServers)(`a failure file with services (${withoutServers})`, () => {
  test('replays without them, until the program sends other requests', { timeout: 300_000 }, async () => {
    here.write('app.mjs', program('order'));
    const { report } = await here.reported(
      'run',
      here.write('a.yaml', scenario),
      '--seeds',
      '1',
      '--jobs',
      '1',
      ...(isRelease ? [] : ['--shrink-events', '200']),
    );
    const file = failureIn(report);
    const stored = JSON.parse(readFileSync(join(here.folder, file), 'utf8'));
    expect(stored.shrunk).toBeDefined();
    expect(stored.services.db).toMatchObject({
      engine: 'installed',
      version: expect.stringMatching(/^Postgres \d+/),
    });
    // With neither a compiler nor Redis.
    const replay = (...options: string[]) =>
      here.start(['replay', file, ...options], { PATH: here.folder }).ended;

    const same = await replay('--shrink');
    expect(same.error).toContain(
      `${stored.services.cache.version} cannot run here, so cache answers with the replies`,
    );
    expect(same.error).toContain('not shrunk: that needs Postgres');
    expect(same.error).not.toContain('warning');
    expect(same.out).toContain('the write is lost');
    // It would be 3 if the original or the shrunk run had another fingerprint.
    expect(same.code).toBe(1);

    here.write('app.mjs', program('other'));
    const changed = await replay();
    expect(changed.out.replace(/\s+/g, ' ')).toContain(
      'after app sent "SET other 1 PX 200", this run no longer matches',
    );
    expect(changed.code).toBe(2);
  });
});

test('the message for a missing server mentions the embedded engine', { timeout: 60_000 }, async () => {
  const { error } = await here.start(['run', here.write('a.yaml', scenario)], { PATH: here.folder }).ended;
  expect(error.replace(/\s+/g, ' ')).toContain('SKERRY_ENGINE=embedded');
});
