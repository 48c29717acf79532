/** What a comparison with real Node cannot show: that a process depends on its seed, and on nothing else. */
import { executionAsyncId } from 'node:async_hooks';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { assertBody, type BodyOptions, checkBody } from '../../results.ts';
import { printedBy, projectOf } from './projects.ts';

const program = (name: string) => fileURLToPath(new URL(`fixtures/runtime/${name}.mjs`, import.meta.url));

async function printed(machines: BodyOptions['machines'], seed = '1'): Promise<string[][]> {
  let lines: string[][] = [];
  await assertBody({ machines, seeds: [seed] }, async (sim) => {
    await sim.sleep('1500ms');
    lines = sim.nodes.map((id) => sim.outputOf(id).stdout);
  });
  return lines;
}

test('random bytes, keys, signatures and paddings follow from the seed', async () => {
  const machines = { keys: { run: program('secrets'), count: 2, restart: '1s' } };
  const [first, again, other] = [
    await printed(machines),
    await printed(machines),
    await printed(machines, '2'),
  ];
  expect(again).toEqual(first);
  expect(new Set(first.flat()).size).toBe(2 * 2 * 18);
  // Only the RSA keys of the two machines and their two starts are shared.
  expect(other.flat().filter((line) => first.flat().includes(line))).toHaveLength(4);
});

test('the time zone and the locale of the real machine do not show', async () => {
  const main = new URL('../../../dist/sim.js', import.meta.url);
  const script = `const { simulate } = await import('${main}');
    let lines;
    await simulate({ scenario: { machines: { m: process.argv[1] } }, faults: [], seeds: 1 }, async (sim) => {
      await sim.sleep('1s');
      lines = sim.outputOf('m').stdout;
    });
    console.log(lines.join('\\n'));`;
  const env = { TZ: 'Asia/Tokyo', LC_ALL: 'sv_SE.UTF-8' };
  const args = ['--input-type=module', '--eval', script, program('surroundings')];
  const { stdout } = await promisify(execFile)(process.execPath, args, { env });
  expect(stdout.trim().split('\n')).toEqual([
    'Thu Jan 01 1970 00:00:00 GMT+0000 (Coordinated Universal Time) 2026-01-01T00:00:00.000Z 0',
    "1/1/1970 1,234.5 [ 'ä', 'z' ]",
  ]);
});

test('async hooks see only their own process, and end with the run', async () => {
  expect(await printed({ hooks: { run: program('hooks'), count: 2 } })).toEqual([['2'], ['2']]);
  // Promises have ids only while a hook is enabled.
  await new Promise((resolve) => setTimeout(resolve));
  const id = executionAsyncId();
  await null;
  expect(executionAsyncId()).toBe(id);
});

test('a process that waits for the clock answers nothing meanwhile', () =>
  assertBody({ machines: { api: program('blocks') }, seeds: 1 }, async (sim) => {
    await sim.sleep('1s');
    await sim.fetch('http://api:8080/block');
    await sim.fetch('http://api:8080/');
    expect(sim.now).toBeGreaterThan(3000);
  }));

test.each([
  ['key', 'generating Oakley keys'],
  ['wait', expect.stringContaining('Atomics.wait')],
])('what cannot be repeated or suspended is refused by name: %s', async (kind, capability) => {
  const machines = { m: { run: program('refused'), args: [kind] } };
  const { outcomes } = await checkBody({ machines, seeds: 1 }, (sim) => sim.sleep('1s'));
  expect(outcomes[0]?.unsupported).toMatchObject({ capability });
});

test('each process and each context has its own Temporal', async () => {
  const main = `import { runInNewContext } from 'node:vm';
      setTimeout(() => console.log(Temporal.Now.timeZoneId(), runInNewContext('Temporal.Now.timeZoneId()')), 1000);`;
  const run = join(projectOf({ 'main.mjs': main }), 'main.mjs');
  const machines = { a: { run, env: { TZ: 'Asia/Tokyo' } }, b: { run, env: { TZ: 'Europe/Paris' } } };
  expect(await printed(machines)).toEqual([['Asia/Tokyo Asia/Tokyo'], ['Europe/Paris Europe/Paris']]);
  expect(Reflect.get(globalThis, 'Temporal').Now.timeZoneId()).toBe('UTC');
});

test('all of Temporal.Now follows the clock and the time zone of the process', async () => {
  const main = `process.env.TZ = 'Asia/Tokyo';
      await new Promise((resolve) => setTimeout(resolve, 2500));
      const names = ['instant', 'zonedDateTimeISO', 'plainDateTimeISO', 'plainDateISO', 'plainTimeISO'];
      for (const name of names) console.log(Temporal.Now[name]().toString({ smallestUnit: 'second' }));`;
  expect(await printedBy(join(projectOf({ 'main.mjs': main }), 'main.mjs'))).toEqual([
    ...['2026-01-01T00:00:02Z', '2026-01-01T09:00:02+09:00[Asia/Tokyo]', '2026-01-01T09:00:02'],
    ...['2026-01-01', '09:00:02'],
  ]);
});
