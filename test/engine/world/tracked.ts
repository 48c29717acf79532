/** Runs in which a test tracks the changes of the stores. */
import { expect } from 'vitest';
import type { World } from '../../../sim/engine/world/world.ts';
import { followed } from '../../programs/process/followed.ts';

/** Each `yield` lets that many milliseconds pass. */
type Steps = (world: World) => Generator<number, void>;

interface Options {
  readonly files?: Record<string, string>;
  readonly record?: boolean;
  /** The folder that becomes `node_modules`. */
  readonly packages?: string;
}

/** Takes the steps once the machines have started, and rejects if they throw or do not finish. */
export async function inSteps(
  scenario: object,
  steps: Steps,
  { files, record = false, packages }: Options = {},
) {
  let failure: unknown = new Error('the run has ended before the last step');
  const run = await followed({ duration: '20s', ...scenario }, files, packages);
  const prepare = (world: World) => {
    const remaining = steps(world);
    const step = () => {
      try {
        const { done, value } = remaining.next();
        if (!done) return world.at(world.nowUs + 1000 * value, step);
        failure = undefined;
      } catch (error) {
        failure = error;
      }
    };
    world.at(500_000, step);
  };
  const { world } = await run({ prepare, record });
  expect(world.machines.flatMap(({ database, output }) => database?.failure ?? output.stderr)).toEqual([]);
  if (failure !== undefined) throw failure;
}

export function* restart(world: World, id: string, storage: 'keep' | 'lose-all' | 'wipe' = 'keep') {
  world.machine(id).kill(storage);
  world.restart(world.machine(id));
  yield 500;
}
