/** Which of the guessed migrations `skerry init` keeps. */

import { expect, test } from 'vitest';
import type { ApplicationProject } from '../../../../sim/init/reading/project.ts';
import { chooseMigrations } from '../../../init/draft/choose-migrations.ts';

test.each([
  ['a service that migrates itself gets an empty database', { a: {}, '': { port: 80, tables: 1 } }, []],
  [
    'migrations that leave no tables give way to others',
    { a: { port: 80, tables: 0 }, b: { port: 80, tables: 1 } },
    ['b'],
  ],
  ['migrations that fail give way to a service that creates its tables', { '': { port: 80, tables: 1 } }, []],
  [
    'migrations that fail do not give way to a service that creates only some tables',
    { '': { port: 80, tables: 1, trouble: { cause: { kind: 'tables' } } } },
    ['a'],
  ],
  [
    'a service that migrates itself and then fails is diagnosed with an empty database',
    { a: { health: { stderr: ['relation "a" already exists'] } }, '': {} },
    [],
  ],
  ['a service that never starts keeps the first guess', { a: {}, '': {} }, ['a']],
])('in skerry init, %s', async (_, trials: Record<string, object>, expected) => {
  const project = {
    program: { env: {} },
    companions: [],
    databases: [{ init: ['a'], alternatives: [['b']] }],
  } as unknown as ApplicationProject;
  const chosen = await chooseMigrations(project, async (draft) => ({
    project: draft,
    problems: [],
    trial: trials[draft.databases[0]!.init.join()]!,
  }));
  expect(chosen.project.databases[0]!.init).toEqual(expected);
});

test('in skerry init, only the first error of a failed guess is shown once another guess works', async () => {
  const project = { databases: [{ name: 'db', init: ['a'] }] } as unknown as ApplicationProject;
  const notes = [
    'It printed:',
    '  │ begin',
    '  │ error: no table',
    '  │ rollback',
    'It found no value for A.',
  ];
  const chosen = await chooseMigrations(project, async (draft) =>
    draft === project
      ? { project, problems: [{ file: 'a', code: 'invalid-file', message: 'it failed', notes }] }
      : { project: draft, problems: [], trial: { port: 80, tables: 1 } },
  );
  expect(chosen.notes.slice(2)).toEqual(['    │ error: no table']);
});
