/** Programs that use the files of their project, as they do outside a simulation. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import { assertBody, check } from '../../results.ts';
import { followed } from './followed.ts';

const folder = fileURLToPath(new URL('fixtures/machines/', import.meta.url));
const machines = { pages: `${folder}forgets.cjs` };

test('a program reads the files of its project, and changes only a copy', async () => {
  await assertBody({ machines, seeds: 1 }, async (sim) => {
    await sim.sleep('50ms');
    const get = async () => (await sim.fetch('http://pages:8080/home.html')).text();
    expect(await get()).toBe('<h1>Home</h1>\n');
    sim.kill('pages', { storage: 'lose-all' });
    sim.restart('pages');
    await sim.sleep('1s');
    expect(await get()).toBe('<h1>Home</h1>\n');
    void sim.fetch('http://pages:8080/home.html', { method: 'DELETE' }).catch(() => {});
    await sim.until(() => sim.outputOf('pages').stdout.length > 0);
    const [error = '', ...frames] = sim.outputOf('pages').stdout;
    expect(error).toMatch(/^Error: ENOENT.*machines\/pages\/home.html/);
    expect(frames.join()).toContain('forgets.cjs:10');
  });
  expect(existsSync(`${folder}pages/home.html`)).toBe(true);
});

test('the record of a run leaves out the files that a program has only read', async () => {
  const main = `const fs = require('fs'); fs.readFileSync('a.txt'); fs.appendFileSync('b.txt', '!'); fs.renameSync('c.txt', 'd.txt');`;
  const run = await followed(
    { machines: { app: './app.js' } },
    { 'app.js': main, 'a.txt': 'a', 'b.txt': 'b', 'c.txt': 'c' },
  );
  const { outcome } = await run({ record: true });
  const names = outcome.record!.states.flatMap(({ files = {} }) => Object.keys(files));
  expect(new Set(names.filter((name) => name.endsWith('.txt')))).toEqual(new Set(['/b.txt', '/d.txt']));
});

test('a program that loads a JSON file sees what it has written to it before', () =>
  assertBody({ machines: { counter: `${folder}starts.cjs` }, seeds: 1 }, async (sim) => {
    await sim.sleep('1s');
    sim.kill('counter', { storage: 'keep' });
    sim.restart('counter');
    await sim.sleep('1s');
    expect(sim.outputOf('counter').stdout).toEqual(['started 0 times before', 'started 1 times before']);
  }));

test('a program that forgets to answer violates a check', async () => {
  const requests = { home: 'GET http://pages:8080/home.html', other: 'GET http://pages:8080/other.html' };
  const scenario = {
    machines,
    workload: { requests, clients: 2, rate: 4 },
    duration: '3s',
  } as unknown as ScenarioValue;
  const { outcomes } = await check(scenario, { seeds: 1, shrink: false });
  expect(outcomes[0]?.violations[0]).toMatchObject({
    check: 'requests-answered',
    about: { hosts: ['pages'] },
  });
});

test('a program loads modules by computed names, as outside a simulation', async () => {
  const server = `${folder}../plugins/server.cjs`;
  await assertBody({ machines: { server }, seeds: 2 }, async (sim) => {
    await sim.sleep('50ms');
    const response = await sim.fetch('http://server:8080/late');
    expect(await response.text()).toBe('first late\nsecond late\n2');
    expect(sim.outputOf('server').stdout).toEqual(['MODULE_NOT_FOUND', 'SyntaxError']);
  });
});

test('decorators read the types of parameters, if the project asks for them', () =>
  assertBody({ machines: { api: `${folder}../decorators/api.ts` }, seeds: 1 }, async (sim) => {
    await sim.sleep('50ms');
    expect(sim.outputOf('api').stdout).toEqual(['Api needs Store']);
  }));
