/** A race condition that only shows in the data, from its failure file to its fix, and two races in one sweep. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { failureIn, workplace } from '../../../test/cli/skerry.ts';
import { hasServers, withoutServers } from '../../../test/programs/databases/servers.ts';

const { folder, write, skerry, reported, start } = workplace();

const scenario = `schema: 1
name: likes
machines: { api: ./api.mjs, cache: { service: redis } }
workload: { model: self, requests: { like: POST http://api/ } }
`;

const service = (like: string) => `import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
async function ask(command) {
  const socket = connect(6379, 'cache');
  socket.write(command + '\\r\\n');
  const [reply] = await once(socket, 'data');
  socket.destroy();
  return Number(String(reply).split('\\r\\n')[1]);
}
createServer(async (_, response) => {
  await ask(${like});
  response.end();
}).listen(80);`;

describe.skipIf(!hasServers)(`a lost update in Redis (${withoutServers})`, () => {
  let file: string;
  beforeAll(async () => {
    write('skerry.yaml', scenario);
    write('api.mjs', service(`'SET likes ' + (await ask('GET likes') + 1)`));
    file = failureIn((await reported('run', '--bail', '--seeds', '1')).report);
  });

  test('replays without the server', async () => {
    const { code, out, error } = await start(['replay', file], { PATH: folder }).ended;
    expect(error).toContain('cannot run here');
    expect({ code, out }).toEqual({ code: 1, out: expect.stringContaining('cache/likes') });
  });

  test('stops at the given time, from its file and from its seed', async () => {
    for (const subject of [[file], ['skerry.yaml', '--seed', '1']])
      expect(await skerry('replay', ...subject, '--until', '1005ms')).toMatchObject({
        code: 0,
        out: expect.stringContaining('1.005s'),
      });
  });

  test('fails as a regression test until it is fixed', async () => {
    await skerry('keep', file, 'likes');
    expect(await skerry('run', 'regressions')).toMatchObject({ code: 1 });
    write('api.mjs', service(`'INCR likes'`));
    expect(await skerry('run', 'regressions')).toMatchObject({ code: 0 });
    // Another version of the server confirms a fix, too.
    const failure = JSON.parse(readFileSync(join(folder, file), 'utf8'));
    failure.services.cache.version = 'Redis 6.0.0';
    const older = write('older.json', JSON.stringify(failure));
    expect(await skerry('replay', older)).toMatchObject({ code: 0, out: expect.stringContaining('fixed') });
  });

  test('follows the scenario, and is inconclusive once its requests change nothing', async () => {
    write('api.mjs', 'moved');
    write('server.mjs', service(`'GET likes'`));
    write('skerry.yaml', `${scenario.replace('api.mjs', 'server.mjs')}\nnemesis: {}`);
    const { report } = await reported('run', 'regressions');
    write('skerry.yaml', scenario);
    expect(report.sweeps[0]!.reasons).toMatchObject([
      { type: 'web/lost-premise', change: 'changes nothing' },
    ]);
  });

  test('passes if the scenario ignores its key', async () => {
    write('api.mjs', service(`'SET likes ' + (await ask('GET likes') + 1)`));
    const ignoring = (entry: string) => skerry('run', 'regressions', '--set', `workload.ignore=["${entry}"]`);
    expect(await ignoring('cache/views:*')).toMatchObject({ code: 1 });
    expect(await ignoring('cache/li*')).toMatchObject({ code: 0 });
  });
});

test('a sweep reports each of its races, with any number of workers', async () => {
  write(
    'two.mjs',
    `import { createServer } from 'node:http';
     import { setTimeout as sleep } from 'node:timers/promises';
     let [isBusy, isUsed] = [false, false];
     const routes = {
       async '/work'() { if (isBusy) return 500; isBusy = true; await sleep(20); isBusy = false; },
       async '/open'() { if (isUsed) return 409; await sleep(20); isUsed = true; },
     };
     createServer(async ({ url }, response) => response.writeHead((await routes[url]()) ?? 200).end()).listen(80);`,
  );
  const workload = '{ model: self, target: http://api, requests: { work: POST /work, open: POST /open } }';
  write('two.yaml', `schema: 1\nname: two races\nmachines: { api: ./two.mjs }\nworkload: ${workload}`);
  const resultWith = async (jobs: string) => {
    const { report } = await reported('run', 'two.yaml', '--seeds', '1', '--no-shrink', '--jobs', jobs);
    return report.findings.map(({ cause, replay }) => ({ cause, replay }));
  };
  const alone = await resultWith('1');
  expect(alone.map(({ cause }) => cause?.severity)).toEqual(['data', 'error']);
  // The name of a failure file ends with the fingerprint of its run.
  expect(await resultWith('2')).toEqual(alone);
});
