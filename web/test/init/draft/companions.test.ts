/** With several services, a fault is put down to the program, the database or the host that has it. */
import { expect, test } from 'vitest';
import type { ApplicationProject } from '../../../../sim/init/reading/project.ts';
import { chooseMigrations } from '../../../init/draft/choose-migrations.ts';
import { missingHosts } from '../../../init/draft/missing-hosts.ts';
import type { Unreached } from '../../../init/draft/symptoms.ts';
import type { TriedDraft } from '../../../init/draft/tried.ts';
import { troubleOf } from '../../../init/draft/trouble.ts';
import { missingHostLines } from '../../../init/other-services.ts';

const program = (name: string) => ({
  name,
  folder: '.',
  run: './a.js',
  entry: undefined,
  args: [],
  env: { DB_HOST: `${name}-db` },
});
const database = (name: string) =>
  ({ name: `${name}-db`, service: 'postgres', init: [`./${name}`], alternatives: [['./other']] }) as const;
const project: ApplicationProject = {
  ...{ program: program('shop'), companions: [program('stock')], omitted: [], unset: [], variables: [] },
  databases: [database('shop'), database('stock')],
};

test.each<[string, Partial<TriedDraft>, string[]]>([
  [
    'whose script fails',
    { problems: [{ file: 'stock/1.sql', code: 'invalid-file', message: '' }] },
    ['./other'],
  ],
  ['that stays empty', { trial: { port: 80, tables: 1, emptyDatabases: ['stock-db'] } }, ['./other']],
  ['whose service does not start', { trial: { entry: 'stock' } }, []],
])('other migrations are only tried for the database %s', async (_, failure, init) => {
  const chosen = await chooseMigrations(project, async (draft) => {
    expect(draft.databases[0]!.init).toEqual(['./shop']);
    return {
      project: draft,
      problems: [],
      ...(draft.databases[1]!.init[0] === './stock' ? failure : { trial: { port: 80, tables: 2 } }),
    };
  });
  expect(chosen.project.databases[1]!.init).toEqual(init);
});

test('a table is missing in the database of the program that has asked for it', () => {
  const missingTable = { entry: 'stock', store: 'postgres', message: '', isOfRequest: true } as const;
  const machines = Object.fromEntries(
    [...project.companions, ...project.databases].map((entry) => [entry.name, entry]),
  );
  const trial = { entry: 'shop', port: 80, symptoms: { unreached: [], missingTable } };
  const trouble = troubleOf(trial, { working: 0, rejected: 0, failures: ['500'] }, machines, () => []);
  expect(Object.keys(trouble!.cure!)).toEqual(['stock-db']);
});

const missing = (address: Partial<Unreached>) =>
  missingHosts([{ entry: 'shop', variable: undefined, ...address }], () => `fetch('http://prices:81/a')`);

test('a missing host has its port from its variable, or else from the code', () => {
  expect(missing({ host: 'prices' })).toMatchObject([{ port: 81, isHttp: true }]);
  expect(missing({ host: 'mq', variable: ['BUS', 'amqp://a:b@mq:5672'] })).toMatchObject([
    { port: 5672, isHttp: false },
  ]);
  expect(missing({ port: 82, variable: ['TAX', 'http://localhost:82'] })).toMatchObject([
    { host: 'localhost' },
  ]);
});

test('outside hosts, databases and machines that are starting are not missing hosts', () => {
  expect(missing({ host: 'api.stripe.com' })).toEqual([]);
  expect(missing({ host: 'pg', variable: ['DB_HOST', 'pg'] })).toEqual([]);
  expect(missing({ port: 82, variable: ['STOCK', 'http://stock:82'] })).toEqual([]);
});

test('a host whose machine has another name needs no mock', () => {
  const text = missingHostLines(missing({ host: 'price_list' })[0]!, ['price-list']).join();
  expect([text.includes('price-list'), text.includes('host:')]).toEqual([true, false]);
});
