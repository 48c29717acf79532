import { Worker } from 'node:worker_threads';
import { expect, test } from 'vitest';
import { waitForFlag } from '../../sim/platform/flags.ts';

const createFlags = () => new Int32Array(new SharedArrayBuffer(4));

test('a notification that comes before the flag is set does not end the wait', () => {
  const flags = createFlags();
  // The worker only sets the flag once it has woken the waiter twice.
  const program = `
    const flags = require('node:worker_threads').workerData;
    for (let woken = 0; woken < 2; ) woken += Atomics.notify(flags, 0);
    Atomics.store(flags, 0, 1);
    Atomics.notify(flags, 0);`;
  const worker = new Worker(program, { eval: true, workerData: flags });
  waitForFlag(flags, 0);
  const flag = Atomics.load(flags, 0);
  void worker.terminate();
  expect(flag).toBe(1);
});

test('the wait ends at its timeout if nobody sets the flag', () => {
  const flags = createFlags();
  waitForFlag(flags, 0, 1);
  expect(flags[0]).toBe(0);
});
