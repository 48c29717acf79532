/** Crashes, hangs and races inside packages are reported with their requests and their code. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import { projectOf } from '../../../test/programs/process/projects.ts';
import { check } from '../../../test/results.ts';
import { omissionLines, unusedIgnoreLines } from '../../reports/omissions.ts';

const program = () =>
  join(
    projectOf({
      'api.mjs': `import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
let [cart, wake] = [{ items: 1 }];
if (process.env.LOG) process.on('uncaughtException', () => process.exit(3));
createServer(async ({ url }, response) => {
  if (url === '/checkout' && cart) {
    await sleep(10);
    cart = cart.items && undefined;
  }
  if (url === '/report') setTimeout(() => { throw new Error('no template'); }, 20);
  if (url === '/refresh') await new Promise((resolve) => { wake = resolve; setTimeout(() => wake(), 20); });
  response.end(JSON.stringify({ views: 1 }));
}).listen(80);`,
    }),
    'api.mjs',
  );

const scenarioOf = (f: string, workload: object, env = {}) =>
  ({
    machines: { api: { run: program(), env } },
    workload: { model: 'self', target: 'http://api', requests: { [f]: `POST /${f}` }, ...workload },
    checks: ['serial-equivalence', { 'requests-answered': { grace: '1s' } }],
  }) as ScenarioValue;

const once = (scenario: ScenarioValue) => check(scenario, { seed: '1', shrink: false, twice: false });

test.each([
  [
    'checkout',
    ['c1', 'c2'],
    {},
    /two POST \/checkout at once crash the application.*A: POST \/checkout +. B: POST.*fails here.*> +8 \| +cart = /s,
  ],
  ['report', ['c1'], {}, /POST \/report crashes the application after its response.*> +10 \| /s],
  ['report', ['c1'], { LOG: 1 }, /api exited with status 3 after Error: no template.*> +10 \| /s],
  [
    'refresh',
    ['c1', 'c2'],
    {},
    /of two POST \/refresh at once, one is never answered.*A: POST \/refresh +. B: POST.*> +11 \| /s,
  ],
])('%s by %j with %j', async (f, clients, env, report) => {
  const script = clients.map((client) => ({ client, at: '1s', f }));
  expect((await once(scenarioOf(f, { script }, env))).text).toMatch(report);
});

test('an entry of ignore that matches nothing gets a warning, and is not listed as ignored', async () => {
  const sweep = await once(scenarioOf('view', { ignore: ['views', 'veiws'] }));
  expect(omissionLines(sweep.outcomes)).toContain('what the scenario ignores: views');
  expect(unusedIgnoreLines(sweep.outcomes)).toEqual([expect.stringContaining('ignore, "veiws" matched')]);
});

test('an entry of ignore need only match in one part of a sweep', () => {
  const parts = [['a', 'b'], ['b']].map((unusedIgnores) => ({
    methodResults: { raceCoverage: { unusedIgnores } },
  }));
  expect(unusedIgnoreLines(parts as never)).toEqual([expect.stringContaining('ignore, "b" matched')]);
});

test('a race inside a package shows the lines of that package, and not the one that mounts it', async () => {
  const folder = projectOf({
    'node_modules/counter/index.mjs': `import { readFile, writeFile } from 'node:fs/promises';
export async function handle(response) {
  const count = Number(await readFile('/count', 'utf8').catch(() => 0));
  await writeFile('/count', String(count + 1));
  response.end(String(count));
}`,
    'api.mjs': `import { createServer } from 'node:http';
import { handle } from 'counter/index.mjs';
createServer((_, response) => handle(response)).listen(80);`,
  });
  const machines = { api: { run: join(folder, 'api.mjs') } };
  const { text } = await once({ ...scenarioOf('count', {}), machines } as ScenarioValue);
  expect(text).toMatch(/reads data that is about to change: counter\/index\.mjs:3/);
});
