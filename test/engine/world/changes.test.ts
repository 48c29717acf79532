/** Tracking and undoing changes on disks and in mocks. */
import { expect, test } from 'vitest';
import { trackChanges } from '../../../sim/engine/world/programs/changes.ts';
import { inSteps, restart } from './tracked.ts';

test('files are restored under a living process and across its restart', () => {
  const program = `const fs = require('fs'), log = fs.openSync('log', 'a');
    setInterval(() => {
      console.log(fs.readFileSync('seed.txt', 'utf8'), fs.statSync('seed.txt').mtimeMs, fs.fstatSync(log).size);
      fs.writeSync(log, 'line');
      fs.mkdirSync('data');
      fs.writeFileSync('seed.txt', Buffer.of(255));
      fs.renameSync('seed.txt', 'data/a');
    }, 1000);`;
  return inSteps(
    { machines: { app: { run: './main.cjs' } }, duration: '5s' },
    function* (world) {
      const log = trackChanges(world);
      for (const isRestarted of [false, true, false]) {
        yield 1000;
        if (isRestarted) yield* restart(world, 'app');
        expect(log.changes()).toEqual([
          { store: 'file', place: 'app/data/a', after: { bytes: 1, hash: expect.any(String) } },
          { store: 'file', place: 'app/log', before: { text: '' }, after: { text: 'line' } },
          { store: 'file', place: 'app/seed.txt', before: { text: 'seed' } },
        ]);
        expect([log.undo(), log.changes()]).toEqual([true, []]);
      }
      world.machine('app').kill('keep');
      expect(new Set(world.machine('app').output.stdout).size).toBe(1);
    },
    { files: { 'main.cjs': program, 'seed.txt': 'seed' } },
  );
});

test('a mock forgets the calls and idempotency keys that are undone, but uses no id twice', () => {
  const program = `setInterval(async () => {
    const headers = { 'idempotency-key': 'k', 'content-type': 'application/json' };
    console.log((await (await fetch('http://pay.example.com/charges', { method: 'POST', headers, body: '{"n":1}' })).json()).id);
  }, 1000);`;
  const pay = { host: 'pay.example.com', routes: { 'POST /charges': {} }, faults: {} };
  return inSteps(
    { machines: { pay, app: { run: './main.cjs' } }, duration: '5s' },
    function* (world) {
      const log = trackChanges(world);
      yield 1000;
      expect(log.changes()).toEqual([
        { store: 'call', place: 'pay', after: { method: 'POST', path: '/charges', body: { n: 1 } } },
      ]);
      log.undo();
      yield 1000;
      log.save();
      log.undo();
      yield 1000;
      expect([log.changes(), world.machine('app').output.stdout]).toEqual([[], ['1', '2', '2']]);
    },
    { files: { 'main.cjs': program } },
  );
});
