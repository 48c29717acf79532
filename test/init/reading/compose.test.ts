/** Compose files are put together as Compose does it. */
import { expect, test } from 'vitest';
import { readContainers } from '../../../sim/init/reading/compose.ts';
import { inProject } from '../projects.ts';

const read = (files: Readonly<Record<string, object>>) =>
  inProject(
    Object.fromEntries(Object.entries(files).map(([name, content]) => [name, JSON.stringify(content)])),
    () => readContainers(),
  );
const mount = (source: string, name: string) => `${source}:/docker-entrypoint-initdb.d/${name}`;
const db = (written: object) => ({ services: { db: written } });
const postgres = db({ image: 'postgres', volumes: [mount('./a.sql', 'a.sql')] });

test.each([
  ['is included', { include: ['infra/db.yaml'] }, 'infra/a.sql'],
  [
    'is included for another folder',
    { include: [{ path: ['infra/db.yaml'], project_directory: 'sql' }] },
    'sql/a.sql',
  ],
  ['has the base of a service', db({ extends: { file: 'infra/db.yaml', service: 'db' } }), 'infra/a.sql'],
])('paths are resolved in a file that %s', async (_, main, script) => {
  expect(await read({ 'compose.yaml': main, 'infra/db.yaml': postgres })).toMatchObject([
    { image: 'postgres', initScripts: [script] },
  ]);
});

test('a service inherits from the base of its base', async () => {
  const services = {
    a: { extends: 'b' },
    b: { extends: 'c', environment: ['B=$$B'] },
    c: { environment: { C: 1 } },
  };
  expect((await read({ 'compose.yaml': { services } }))[0]!.env).toEqual({ B: '$B', C: '1' });
});

test('cycles and remote files are skipped', async () => {
  const main = { include: ['compose.yaml', 'oci://example.com/stack'], ...db({ extends: 'db' }) };
  expect(await read({ 'compose.yaml': main })).toHaveLength(1);
});

test('scripts run in the order of their targets, which the override file may replace', async () => {
  const [container] = await read({
    'compose.yaml': db({ volumes: [mount('$PWD/data.sql', '2.sql'), mount('./old.sql', '1.sql')] }),
    'compose.override.yml': db({ volumes: [mount('./tables.sql', '1.sql')] }),
  });
  expect(container!.initScripts).toEqual(['tables.sql', 'data.sql']);
});

test('an included file that is no YAML is named', async () => {
  const files = { 'compose.yaml': 'include: [db.yaml]', 'db.yaml': 'services: [' };
  await expect(inProject(files, () => readContainers())).rejects.toThrow('db.yaml');
});
