/** The course: every step shows what it tells, and every challenge can be solved. Needs no browser. */
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { type LoadedLesson, loadLesson } from '../../../sim/sweep/pages/lessons/lesson-file.ts';
import { rehearse } from '../../../sim/sweep/pages/lessons/rehearsal.ts';
import { recorded, root } from '../../determinism/runs.ts';
import { forRelease } from '../../release.ts';

const folder = `${root}scenarios/lessons`;
const names = readdirSync(folder).filter((name) => name.endsWith('.md'));

const withSeed = ({ lesson, scenarios }: LoadedLesson, seed: string): LoadedLesson => ({
  lesson: { ...lesson, setups: lesson.setups.map((setup) => ({ ...setup, seed })) },
  scenarios,
});

test.each(names)('%s shows its subject and can be solved, whatever the seed', async (name) => {
  const loaded = await loadLesson(`${folder}/${name}`);
  // A thousand machines take seconds.
  const seeds = name.includes('gossip') ? ['1'] : ['1', ...forRelease('2', '3')];
  for (const seed of seeds) {
    expect({ seed, mistakes: await rehearse(withSeed(loaded, seed), recorded) }).toEqual({
      seed,
      mistakes: [],
    });
  }
});

describe('a lesson of your own', () => {
  const temporary = mkdtempSync(join(tmpdir(), 'skerry-lesson-'));
  afterAll(() => rmSync(temporary, { recursive: true }));
  copyFileSync(`${folder}/02-retries.yaml`, join(temporary, 'own.yaml'));
  const changed = (old: string | RegExp, replacement: string) => {
    writeFileSync(
      join(temporary, 'own.md'),
      readFileSync(`${folder}/02-retries.md`, 'utf8').replace(old, replacement),
    );
    return loadLesson(join(temporary, 'own.md'));
  };

  test.each([
    ['- [x]', '- [ ]', 'no option that is marked as correct'],
    ['until: { event: lost }', 'untl: { event: lost }', 'A request is lost'],
    ['until: { event: lost }', 'until: { event: lost', 'not YAML'],
    ['faults: 2', 'faults: many', 'at faults'],
    [/## When all.*/s, '', 'too few sections'],
  ])('is rejected with its line if %s becomes %s', async (old, replacement, message) => {
    await expect(changed(old, replacement)).rejects.toMatchObject({
      problems: [{ line: expect.any(Number), message: expect.stringContaining(message) }],
    });
  });

  test.each([
    ['until: { event: lost }', 'until: { event: kill }', 'A request is lost'],
    ['count: 3', 'count: 1', 'is reached without any action'],
    ['count: 3', 'count: 4', 'does not reach the goal'],
    ['faults: 2', 'faults: 1', 'too many faults'],
  ])('fails its rehearsal if %s becomes %s', async (old, replacement, mistake) => {
    expect(await rehearse(await changed(old, replacement), recorded)).toEqual([
      expect.stringContaining(mistake),
    ]);
  });

  test('cannot contain markup', async () => {
    const { lesson } = await changed('A client,', '<img src=x onerror=alert(1)> <script>1</script>');
    expect(lesson.intro).not.toMatch(/<img|<script/);
  });
});
