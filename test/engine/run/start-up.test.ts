/** A program that cannot start is a mistake in the scenario, not a finding. */

import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { startUpLines } from '../../../reports/terminal/unhealthy.ts';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import { loadScenario } from '../../load.ts';
import { printedBy, projectOf, simulated } from '../../programs/process/projects.ts';

const server = (handler = 'response.end()') => `require('http').createServer((_, response) => ${handler})`;

function load(main: string, entry = 'run: node app.js', request = 'GET http://app:80/') {
  const yaml = `schema: 1\nname: start\nmachines:\n  app: { ${entry} }\nworkload:\n  setup: [{ request: 'GET http://app:80/', status: 500 }]\n  requests:\n    home: ${request}`;
  return loadScenario(join(projectOf({ 'app.js': main, 'skerry.yaml': yaml }), 'skerry.yaml'));
}

async function outcomeOf(main: string, entry?: string, isTrial = true) {
  const loading = await load(main, entry);
  if (!loading.ok) throw new Error(loading.problems[0]!.message);
  return runGuarded(loading.loaded.scenario, '1', loading.loaded.catalogue, { isTrial });
}

describe('start-up', { timeout: 60_000 }, () => {
  test.each([
    ['listens on localhost', `${server()}.listen(80, 'localhost')`, /127\.0\.0\.1.*0\.0\.0\.0/],
    ['listens on another port', `${server()}.listen(81)`, /http:\/\/app:81/],
    [
      'throws a long error',
      `process.env.REGION; throw new Error('x'.repeat(500) + '\\nthe end')`,
      /x{500}.*the end.*REGION.*machines.app.env/,
    ],
    ['crashes once it listens', `${server()}.listen(80); require('net').connect(5432, 'db')`, /ENOTFOUND/],
    ['is refused by localhost', `require('net').connect(3306, 'localhost')`, /ECONNREFUSED 127.0.0.1:3306/],
    [
      'gives up without an outside host',
      `${server()}.listen(80); fetch('https://auth.example.com').catch(() => process.exit(1))`,
      /host: auth.example.com/,
    ],
    [
      'gives up without a command',
      `require('child_process').spawnSync('ffmpeg'); process.exit(1)`,
      /commands: . ffmpeg/,
    ],
  ])('a program that %s is diagnosed', async (_, main, expected) => {
    const { reasons, unhealthy } = await outcomeOf(main);
    expect(
      startUpLines(unhealthy!, reasons.find((reason) => reason.type === 'set-up')!.failure).join(),
    ).toMatch(expected);
  });

  test('a program that keeps restarting is given up early, and quoted once', async () => {
    const outcome = await outcomeOf(`console.log('no'); process.exit(1)`, 'run: app.js, restart: 1s');
    expect(outcome).toMatchObject({
      reasons: [{ failure: { path: ['machines', 'app'] } }],
      unhealthy: [{ stdout: ['no'] }],
    });
  });

  test('a crash of a timer in a program that listens is a bug', async () => {
    expect(
      (await outcomeOf(`${server()}.listen(80); console.log('SSL is off'); setTimeout(() => null.x, 500)`))
        .verdict,
    ).toBe('failed');
  });

  test('a crash that takes two copies is still a bug', async () => {
    const main = `${server()}.listen(80); setTimeout(() => require('fs').mkdirSync('data'), 50)`;
    expect((await outcomeOf(main, 'run: app.js, count: 2, disk: shared')).verdict).toBe('failed');
  });

  test('a crash of every copy is not', async () => {
    expect((await outcomeOf('null.x', 'run: app.js, count: 3')).verdict).toBe('inconclusive');
  });

  test('a missing variable is not a bug in a test body either', async () => {
    const folder = projectOf({
      'app.js': `if (!process.env.JWT_SECRET) throw new Error('JWT_SECRET is required');`,
    });
    const { outcome, text } = await simulated(join(folder, 'app.js'));
    expect([outcome.verdict, text]).toEqual(['inconclusive', expect.stringContaining('machines.app.env')]);
  });

  test('the body of a 500 is kept for a request that never succeeds', async () => {
    const { exercised } = await outcomeOf(
      `${server(`response.writeHead(500).end('no table')`)}.listen(80)`,
      undefined,
      false,
    );
    expect(exercised?.kinds.home?.lastOutput).toBe('no table');
  });

  test('a package of the workspace that has not been built is not called missing', async () => {
    const folder = projectOf({
      'app.mjs': `import 'shared';`,
      'node_modules/shared/package.json': { main: 'dist/index.js' },
    });
    await expect(simulated(join(folder, 'app.mjs'))).rejects.toThrow('build it');
  });

  test('a misspelt program and an unquoted body are reported with their lines', async () => {
    expect(await load('', 'run: ./ap.js')).toMatchObject({
      problems: [{ line: 4, hint: expect.stringContaining('./app.js') }],
    });
    expect(await load('', undefined, 'POST /n {"a": 1}')).toMatchObject({
      problems: [{ line: 8, hint: expect.stringContaining('quotes') }],
    });
  });
});

test('TypeScript may have `export =` next to `import`', async () => {
  const folder = projectOf({
    'config.ts': `import { sep } from 'node:path';\nconst config = { sep };\nexport = config;`,
    'main.js': `console.log(JSON.stringify(Object.assign(require('./config.ts'), { more: 1 })));`,
  });
  expect(await printedBy(join(folder, 'main.js'))).toEqual(['{"sep":"/","more":1}']);
});
