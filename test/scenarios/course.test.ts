/** The course contains every lesson, and each change makes a difference. */
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { course, showsFailure } from '../../scenarios/lessons/course.ts';
import { type Loaded, loadScenario } from '../../sim/runner/load.ts';
import { recorded, root } from '../determinism/runs.ts';
import { failingSeed } from '../zoo/pins.ts';

const folder = `${root}scenarios/lessons`;

test('every lesson has its place', () => {
  const files = readdirSync(folder).filter((name) => name.endsWith('.yaml'));
  expect(course.map(({ name }) => `${name}.yaml`).sort()).toEqual(files.sort());
});

async function load(name: string, set: readonly string[]): Promise<Loaded> {
  const loading = await loadScenario(`${folder}/${name}.yaml`, { set });
  if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
  return loading.loaded;
}

/** The verdict of a lesson, and what its clients saw. */
async function seen(loaded: Loaded, seed: string) {
  const { verdict, record } = await recorded(loaded, seed);
  return { verdict, answers: record!.history.map(({ type, output }) => [type, output]) };
}

// A thousand machines take several seconds.
test.each(course.filter(({ name }) => name !== 'thousand-copies'))('$name', async ({ name, change }) => {
  const both = [await load(name, []), await load(name, change.set)] as const;
  const failing = both.find(({ scenario }) => showsFailure(scenario));
  const seed = failing ? await failingSeed(failing) : (both[0].scenario.seeds[0] ?? '1');
  const [original, changed] = [await seen(both[0], seed), await seen(both[1], seed)];
  expect(changed).not.toEqual(original);
  if (original.verdict === 'failed') expect(changed.verdict).toBe('passed');
});
