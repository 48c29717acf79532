/** `npm run bench -- objects`: what `simulate` costs for a small store, side by side with the scheduler of fast-check and fake timers. */
import assert from 'node:assert';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { install } from '@sinonjs/fake-timers';
import * as fc from 'fast-check';
import { installWrappers } from '../../sim/sandbox/guards/guards.ts';
import { currentTest } from '../../sim/testing/current-test.ts';
import { prepare } from '../../sim/testing/simulate/simulate.ts';
import { SimulatedTest } from '../../sim/testing/simulate/simulated-test.ts';
import { checkProperty } from '../check-property.ts';
import { type Copy, Store } from '../testing/simulate/store.ts';
import { lateCopy } from '../testing/simulate/subjects.ts';

/** Returns whether the test has passed. */
async function withSimulate(isFaulty: boolean): Promise<boolean> {
  const folder = mkdtempSync(join(tmpdir(), 'skerry-bench-'));
  const test = { ...currentTest({}), file: join(folder, 'store.test.ts') };
  const parts = await prepare({ plugins: [] }, test, {}, lateCopy.body(isFaulty));
  const hasPassed = await new SimulatedTest(parts).run().then(
    () => true,
    () => false,
  );
  rmSync(folder, { recursive: true });
  return hasPassed;
}

async function withScheduler(): Promise<boolean> {
  const property = fc.property(fc.scheduler(), fc.array(fc.nat(9)), async (scheduler, values) => {
    const clock = install({ toFake: ['setTimeout'] });
    const handlers = new Map<string, (copy: Copy) => void>();
    const ids = ['a', 'b', 'c'];
    const transportOf = (id: string) => ({
      request: (to: string, copy: Copy) =>
        scheduler.schedule(Promise.resolve()).then(() => handlers.get(to)!(copy)),
      onRequest: (handler: (copy: Copy) => void) => handlers.set(id, handler),
    });
    const stores = ids.map(
      (id) =>
        new Store(
          ids.filter((peer) => peer !== id),
          transportOf(id),
          false,
        ),
    );
    for (const value of values) {
      void scheduler.schedule(Promise.resolve()).then(() => clock.tick(200));
      await scheduler.waitFor(stores[0]!.put('k', value));
      for (const store of stores) assert.equal(store.get('k'), value);
    }
    clock.uninstall();
  });
  return !(await checkProperty(property)).failed;
}

async function processorMs(task: () => Promise<boolean>, passes: boolean): Promise<number> {
  const before = process.cpuUsage();
  assert.equal(await task(), passes);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

export async function objects(rounds: number): Promise<void> {
  installWrappers();
  console.log('round  100 runs of fc.scheduler()  100 seeds of simulate  ratio  a failure, shrunk');
  // A test file mostly pays for the first round, in which nothing is compiled yet.
  for (let round = 1; round <= rounds; round += 1) {
    const theirs = await processorMs(withScheduler, true);
    const ours = await processorMs(() => withSimulate(false), true);
    const failure = await processorMs(() => withSimulate(true), false);
    const ms = (value: number, width: number) => `${value.toFixed(0)} ms`.padStart(width);
    console.log(
      `${String(round).padStart(5)}${ms(theirs, 28)}${ms(ours, 23)}${(ours / theirs).toFixed(1).padStart(7)}${ms(failure, 19)}`,
    );
  }
}
