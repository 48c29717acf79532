/** What keeps the memory level over many starts of a program. */
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { StoredFiles } from '../../../sim/engine/world/disk/disk.ts';
import { unguarded } from '../../../sim/sandbox/guards/guards.ts';
import { abortedOutcome } from '../../../sim/sweep/runner/aborted.ts';
import { loadScenario } from '../../load.ts';
import { followed } from './followed.ts';
import { projectOf } from './projects.ts';

test('a run does not keep killed processes through their sockets and timers', async () => {
  const main = `const net = require('net');
    setTimeout(() => {}, 3_600_000);
    net.createServer(() => {}).listen(80, () => net.connect(80).write('hello'));`;
  const run = await followed(
    { machines: { app: { run: './main.cjs' } }, duration: '3s' },
    { 'main.cjs': main },
  );
  const globals: WeakRef<object>[] = [];
  const { world } = await run({
    prepare(world) {
      // A run may start again, and only its last attempt counts.
      globals.length = 0;
      const app = world.machine('app');
      world.programs.inspectors.push({
        started: ({ global }) => void globals.push(unguarded(() => new WeakRef(global))),
      });
      for (let kill = 1; kill <= 20; kill++)
        world.at(kill * 100_000, () => {
          app.kill('keep');
          world.restart(app);
        });
    },
  });
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc');
  const alive = () => collect() ?? globals.filter((global) => global.deref()).length;
  await expect.poll(alive).toBeLessThan(10);
  expect([globals.length, world.programs.accesses.dialled.length]).toEqual([21, 21]);
});

test('a disk shares the files of a project until it changes them', () => {
  const [files, bytes] = [new StoredFiles(), Buffer.from('abc')];
  files.install('a', bytes);
  const copy = files.file('a')!.copy();
  expect(copy.current.view(0, 3).buffer).toBe(bytes.buffer);
  files.read('a', 0, 3).fill(0);
  files.write('a', 0, Buffer.from('x'));
  copy.corrupt(1, Buffer.from('y'), true);
  const texts = [bytes, files.read('a', 0, 3), copy.current.read(0, 3)].map((text) =>
    String(Buffer.from(text)),
  );
  expect(texts).toEqual(['abc', 'xbc', 'ayc']);
});

test("a program is not blamed for reaching skerry's memory limit", async () => {
  const scenario = { schema: 1, name: 'large', machines: { app: { run: './main.cjs' } } };
  const loading = await loadScenario(join(projectOf({ 'a.yaml': scenario, 'main.cjs': '' }), 'a.yaml'));
  const abort = {
    cause: 'memory',
    error: { name: 'Error', message: '' },
    event: 1,
    machine: 0,
    isInProgram: true,
  } as const;
  expect(loading.ok && abortedOutcome('1', abort, loading.loaded)).toMatchObject({
    verdict: 'inconclusive',
    reasons: [{ cause: 'memory' }],
  });
});

test('a hang after very many events is not put down to a slow computation', async () => {
  const scenario = { machines: { app: { run: './main.cjs' } } };
  const loading = await loadScenario(join(projectOf({ 'a.yaml': scenario, 'main.cjs': '' }), 'a.yaml'));
  const abort = {
    cause: 'hang',
    error: { name: 'Error', message: '' },
    machine: 0,
    isInProgram: true,
  } as const;
  const messageAt = (event: number) =>
    loading.ok && abortedOutcome('1', { ...abort, event }, loading.loaded).violations[0]!.message;
  expect(messageAt(100)).toContain('--budget event');
  expect(messageAt(1_000_000)).toContain('retries without a limit');
});
