/** A race condition that only shows in the data, from its failure file to its fix. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { hasServers, withoutServers } from '../programs/databases/servers.ts';
import { isRelease, releaseTest } from '../release.ts';
import { failureIn, workplace } from './skerry.ts';

const { folder, write, skerry, reported, start } = workplace();

const scenario = `schema: 1
name: likes
machines: { api: ./api.mjs, cache: { service: redis } }
workload: { model: self, requests: { like: POST http://api/ } }
`;

const service = (like: string) => serving(`await ask(${like});`);

const serving = (handler: string) => `import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
async function ask(command) {
  const socket = connect(6379, 'cache');
  socket.write(command + '\\r\\n');
  const [reply] = await once(socket, 'data');
  socket.destroy();
  return Number(String(reply).split('\\r\\n')[1]);
}
let cached;
async function handle({ method }) { ${handler} }
createServer(async (request, response) => response.end(JSON.stringify(await handle(request)))).listen(80);`;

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

  releaseTest('stops at the given time, from its file and from its seed', async () => {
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
    expect(report.sweeps[0]!.reasons).toMatchObject([{ type: 'lost-premise', change: 'changes nothing' }]);
  });

  releaseTest('passes if the scenario ignores its key', async () => {
    write('api.mjs', service(`'SET likes ' + (await ask('GET likes') + 1)`));
    const ignoring = (entry: string) => skerry('run', 'regressions', '--set', `workload.ignore=["${entry}"]`);
    expect(await ignoring('cache/views:*')).toMatchObject({ code: 1 });
    expect(await ignoring('cache/li*')).toMatchObject({ code: 0 });
  });
});

// `test/web/http/races.test.ts` tries a cache without a real server.
if (isRelease)
  describe.skipIf(!hasServers)(`a service with a read (${withoutServers})`, () => {
    const run = (handler: string) => {
      write('skerry.yaml', scenario.replace('like: ', 'likes: GET http://api/, like: '));
      write('api.mjs', serving(handler));
      return skerry('run', 'skerry.yaml', '--bail');
    };
    const counting = `
    if (method === 'GET') return ask('GET likes');
    await ask('INCR likes');`;

    test('needs no fresh starts if it counts all requests in its store', async () => {
      const { code, out } = await run(`await ask('INCR requests'); ${counting}`);
      expect({ code, out }).toEqual({ code: 0, out: expect.not.stringContaining('slow') });
    });

    test('fails if the read fills its cache too late', async () => {
      const { code, out } = await run(`
      if (method === 'GET') return (cached ??= await ask('GET likes'));
      await ask('INCR likes');
      cached = undefined;`);
      expect({ code, out }).toEqual({
        code: 1,
        out: expect.stringContaining('returned 0; one at a time, it returns 1'),
      });
    });

    test('starts afresh for a cached read alone, and says so', async () => {
      const { code, out } = await run(`
      if (method === 'GET') return (cached ??= ask('GET likes'));
      await ask('INCR likes');
      cached = undefined;`);
      expect({ code, out }).toEqual({ code: 0, out: expect.stringMatching(/slow, since .*: likes$/m) });
    });
  });
