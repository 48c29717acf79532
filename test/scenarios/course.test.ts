/** The course contains every lesson, and each change makes a difference. */
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { course } from '../../scenarios/lessons/course.ts';
import { loadScenario } from '../../sim/runner/load.ts';
import { recorded, root } from '../determinism/runs.ts';

const folder = `${root}scenarios/lessons`;

test('every lesson has its place', () => {
  const files = readdirSync(folder).filter((name) => name.endsWith('.yaml'));
  expect(course.map(({ name }) => `${name}.yaml`).sort()).toEqual(files.sort());
});

/** The verdict of a lesson, and what its clients saw. */
async function seen(name: string, set: readonly string[]) {
  const loading = await loadScenario(`${folder}/${name}.yaml`, { set });
  if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
  const { scenario } = loading.loaded;
  const { verdict, record } = await recorded({ scenario }, scenario.seeds[0] ?? '1');
  return { verdict, answers: record!.history.map(({ type, output }) => [type, output]) };
}

// A thousand hosts take several seconds.
test.each(course.filter(({ name }) => name !== 'thousand-copies'))('$name', async ({ name, change }) => {
  const changed = await seen(name, change.set);
  const original = await seen(name, []);
  expect(changed).not.toEqual(original);
  if (original.verdict === 'failed') expect(changed.verdict).toBe('passed');
});
