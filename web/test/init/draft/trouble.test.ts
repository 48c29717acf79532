/** The one cause for which a service fails as a whole: how it is found, named and repaired. */
import { expect, onTestFinished, test } from 'vitest';
import type { ApplicationProject } from '../../../../sim/init/reading/project.ts';
import { workplace } from '../../../../test/cli/skerry.ts';
import { tryWithRepairs } from '../../../init/draft/repairs.ts';
import { holderOf } from '../../../init/draft/symptoms.ts';
import type { StartResult } from '../../../init/draft/tried.ts';
import { keepsData, type RouteFates, troubleOf } from '../../../init/draft/trouble.ts';
import { troubleLines } from '../../../init/draft/trouble-text.ts';

const machines = { app: { run: './api.js' }, db: { service: 'postgres', init: './a.sql' } } as const;
const failing = { working: 0, rejected: 0, failures: ['500 no', '500 no'] };
const troubleWith = (result: StartResult, fates: Partial<RouteFates> = {}) =>
  troubleOf({ entry: 'app', port: 80, ...result }, { ...failing, ...fates }, machines, () => ['npm run up']);
const noTable = (store: 'sqlite' | 'postgres') => ({
  symptoms: {
    unreached: [],
    missingTable: { entry: 'app', store, message: 'no such table', isOfRequest: true },
  },
});
const refusedAt = (name: string, value: string) => ({
  symptoms: { unreached: [{ port: 5433, entry: 'app', variable: [name, value] as const }] },
});

test('a missing table explains failed routes, even if most are only refused for want of a login', () => {
  const fates = { rejected: 20, failures: ['500 no'] };
  expect(troubleWith(noTable('postgres'), fates)?.cure).toEqual({ db: { init: ['./a.sql', 'npm run up'] } });
  expect(troubleWith(noTable('sqlite'))?.cure).toEqual({ app: { run: 'npm run up && node ./api.js' } });
  expect(['npm run db:setup', 'npm run migrate'].map(keepsData)).toEqual([false, true]);
});

test('a refused connection names its variable, and the database only if it is one', () => {
  expect(troubleWith(refusedAt('STORE', 'postgres://a:secret@localhost:5433/b'))?.cure).toEqual({
    app: { env: { STORE: 'postgres://postgres@db:5432/postgres' } },
  });
  expect(troubleWith(refusedAt('REDIS_URL', 'localhost:5433/0,password=hunter'))?.cure).toMatchObject({
    app: { env: { REDIS_URL: 'cache:6379/0' } },
  });
  const env = { DB_USER: 'postgres', OTHER: 'postgres://postgres@db/postgres', DB_HOST: 'postgres' };
  expect(holderOf(env, { host: 'postgres' })?.[0]).toBe('DB_HOST');
  expect(holderOf(env, { host: 'db' })?.[0]).toBe('OTHER');
  expect(troubleLines(troubleWith(refusedAt('SEARCH', 'http://localhost:5433'))!, 'a.yaml')).toEqual([
    'no route works, because nothing listens on port 5433',
    '    500 no',
    '  That address is in SEARCH. Add a machine or a mock that answers there to a.yaml, or switch off what needs it.',
  ]);
});

test('an error that names an unset variable asks for it, and any other is quoted', () => {
  const failures = ['500 Error: REGION is not set'];
  const telemetry = refusedAt('METRICS', 'localhost:5433');
  expect(troubleWith({ unset: ['REGION', 'DEBUG'], ...telemetry }, { failures })?.cure).toEqual({
    app: { env: { REGION: 'us-east-1' } },
  });
  expect(troubleWith({})).toMatchObject({ detail: '500 no', cause: { kind: 'error' } });
});

test('there is no headline if many routes work, if they fail in different ways, or if they only want a login', () => {
  expect(troubleWith(noTable('postgres'), { working: 5 })).toBeUndefined();
  expect(troubleWith({}, { failures: ['500 a', '500 b'] })).toBeUndefined();
  expect(troubleWith({}, { rejected: 20 })).toBeUndefined();
  expect(troubleWith(refusedAt('METRICS', 'localhost:5433'), { rejected: 20 })).toBeUndefined();
});

const { folder, write } = workplace();

test('a draft is repaired until its routes work, and never so that it ceases to start', async () => {
  write('package.json', '{ "scripts": { "migrate": "node old.js", "db:migrate": "node new.js" } }');
  for (const file of ['old.js', 'new.js']) write(file, '');
  const home = process.cwd();
  process.chdir(folder);
  onTestFinished(() => process.chdir(home));
  const program = {
    name: 'app',
    folder: '.',
    run: './api.js',
    entry: undefined,
    args: [],
    env: { DB_URL: 'localhost:5433' },
  };
  const draft: ApplicationProject = {
    program,
    companions: [],
    omitted: [],
    databases: [],
    unset: [],
    variables: [],
  };
  const { project } = await tryWithRepairs<StartResult>(draft, Number.POSITIVE_INFINITY, async (tried) => {
    const { run, env } = tried.program;
    if (run.includes('run migrate')) return { project: tried, problems: [], trial: {} };
    const facts = env.DB_URL === 'db:5432' ? noTable('sqlite') : refusedAt('DB_URL', env.DB_URL!);
    const trouble = run.includes('db:migrate') ? undefined : troubleWith(facts);
    return { project: tried, problems: [], trial: { port: 80, trouble } };
  });
  expect(project.program).toMatchObject({
    run: 'npm run db:migrate && node ./api.js',
    env: { DB_URL: 'db:5432' },
  });
});

test('a client that insists on SSL is named as the cause, whether the service starts or not', () => {
  const error = 'Error: The server does not support SSL connections';
  const health = { host: 'app', entry: 'app', listened: [], stdout: [], stderr: [error] };
  const troubles = [
    troubleOf({ entry: 'app', health }, { ...failing, failures: [] }, machines, () => []),
    troubleWith({}, { rejected: 20, failures: [`500 ${error}`] }),
  ];
  for (const trouble of troubles) expect(troubleLines(trouble!, 'a.yaml').join()).toContain('sslmode');
  // This one has fallen back to a plain connection, and only lacks a login.
  expect(troubleWith({ health }, { rejected: 20, failures: [] })).toBeUndefined();
});
