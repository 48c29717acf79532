/** Measuring a system, drawing a run's settings and running them stay three steps, and a run knows its system from the profile. */

import { readFileSync } from 'node:fs';
import ts from 'typescript';
import { describe, expect, test } from 'vitest';
import { filesIn } from '../../sim/platform/program-hash.ts';
import { plugins } from '../plugins.ts';
import { each, lineOf, type Source, sourceOf } from './source.ts';

interface Restriction {
  readonly names: readonly string[];
  /** The files that must not import them. */
  readonly within: RegExp;
  readonly except?: RegExp;
  readonly instead: string;
}

const restrictions: readonly Restriction[] = [
  {
    names: ['calmScenario', 'watchCalmRun', 'studySystem', 'censusOf', 'lessonFor'],
    within: /./,
    except: /^sim\/engine\/search\/profile\//,
    instead: 'only `measureSystem` measures; read a part of the profile',
  },
  {
    names: ['measureSystem'],
    within: /./,
    except: /^sim\/(engine\/search\/simulate|sweep\/runner\/perform|testing\/simulate\/workload-\w+)\.ts$/,
    instead: 'a system is measured before its seeds, by whatever runs them',
  },
  {
    names: ['runOnce', 'buildRun', 'simulate'],
    within: /^sim\/engine\/(run\/settings|search\/(strategies|nemesis))\//,
    instead: 'neither a draw nor a strategy starts a run; add a part to the profile',
  },
  {
    names: [
      'systemKindOf',
      'isBuiltIn',
      'soleProtocol',
      'holdsObjects',
      'runsProcesses',
      'isComparedSerially',
    ],
    within: /^sim\/(engine\/run|http\/judging)\//,
    except: /^sim\/engine\/run\/(profile\/|settings\/draw\.ts)/,
    instead: 'read a field of `run.kind`, or of the profile',
  },
];

function complaintsAbout({ path, tree }: Source): string[] {
  const applying = restrictions.filter(({ within, except }) => within.test(path) && !except?.test(path));
  const complaints: string[] = [];
  each(tree, (node) => {
    if (!ts.isImportSpecifier(node)) return;
    const name = (node.propertyName ?? node.name).text;
    for (const { instead } of applying.filter(({ names }) => names.includes(name)))
      complaints.push(`${path}:${lineOf(tree, node)}: ${name}: ${instead}`);
  });
  return complaints;
}

test('a system is measured in one place, and nothing below a seed measures it or asks for its kind', async () => {
  const folders = ['sim', 'reports', 'scenarios', ...plugins];
  const paths = (await Promise.all(folders.map((folder) => filesIn(`${folder}/`))))
    .flat()
    .filter((path) => /\.tsx?$/.test(path) && !/^\w+\/test\//.test(path));
  expect(paths).toContain('sim/engine/search/profile/measure.ts');
  expect(paths.flatMap((path) => complaintsAbout(sourceOf(path, readFileSync(path, 'utf8'))))).toEqual([]);
});

describe('the rule detects violations', () => {
  test.each([
    ['sim/engine/search/readiness.ts', 'watchCalmRun', 'only `measureSystem` measures'],
    ['sim/engine/search/shrink/x.ts', 'measureSystem as measure', 'before its seeds'],
    ['sim/engine/search/strategies/x.ts', 'runOnce', 'add a part to the profile'],
    ['sim/engine/run/phases/x.ts', 'systemKindOf', 'read a field'],
  ])('%s imports %s', (path, name, complaint) => {
    expect(complaintsAbout(sourceOf(path, `import { ${name} } from './y.ts';`)).join()).toContain(complaint);
  });
});
