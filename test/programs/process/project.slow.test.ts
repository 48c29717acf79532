/** Programs that use the files of their project, as they do outside a simulation. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { assertBody, type ScenarioValue } from '../../../sim/main.ts';
import { check } from '../../results.ts';
import { followed } from './followed.ts';

const folder = fileURLToPath(new URL('fixtures/machines/', import.meta.url));
const machines = { pages: `${folder}forgets.cjs` };

test('a program reads the files of its project, and changes only a copy', async () => {
  await assertBody('project', { machines, seeds: 1 }, async (world) => {
    await world.sleep('50ms');
    const get = async () => (await world.fetch('http://pages:8080/home.html')).text();
    expect(await get()).toBe('<h1>Home</h1>\n');
    world.kill('pages', { storage: 'lose-all' });
    world.restart('pages');
    await world.sleep('1s');
    expect(await get()).toBe('<h1>Home</h1>\n');
    void world.fetch('http://pages:8080/home.html', { method: 'DELETE' }).catch(() => {});
    await world.until(() => world.machine('pages').stdout.length > 0);
    const [error = '', ...frames] = world.machine('pages').stdout;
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
  assertBody('JSON', { machines: { counter: `${folder}starts.cjs` }, seeds: 1 }, async (world) => {
    await world.sleep('1s');
    world.kill('counter', { storage: 'keep' });
    world.restart('counter');
    await world.sleep('1s');
    expect(world.machine('counter').stdout).toEqual(['started 0 times before', 'started 1 times before']);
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
  await assertBody('computed names', { machines: { server }, seeds: 2 }, async (world) => {
    await world.sleep('50ms');
    const response = await world.fetch('http://server:8080/late');
    expect(await response.text()).toBe('first late\nsecond late\n2');
    expect(world.machine('server').stdout).toEqual(['MODULE_NOT_FOUND', 'SyntaxError']);
  });
});

test('decorators read the types of parameters, if the project asks for them', () =>
  assertBody('types', { machines: { api: `${folder}../decorators/api.ts` }, seeds: 1 }, async (world) => {
    await world.sleep('50ms');
    expect(world.machine('api').stdout).toEqual(['Api needs Store']);
  }));
