/** `engine: embedded`: PGlite and js-redis-server as services. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { DatabaseSpec } from '../../sim/engine/scenario/machines/spec.ts';
import { embeddedEngine } from '../../sim/programs/databases/embedded/engine.ts';
import { ImageBuilder } from '../../sim/programs/databases/init.ts';
import { kinds } from '../../sim/programs/databases/kinds.ts';
import { Standalone } from '../../sim/programs/databases/standalone.ts';
import { main } from '../cli/skerry.ts';
import { loadScenario } from '../load.ts';
import { check } from '../results.ts';
import { hasPackages, inPackages, withoutPackages } from './installed.ts';

const timeout = 300_000;

/** A fresh service outside a world. */
async function fresh(service: DatabaseSpec['service'], changes: Partial<DatabaseSpec> = {}, script?: string) {
  const spec: DatabaseSpec = {
    kind: 'service',
    service,
    engine: 'embedded',
    init: [],
    settings: {},
    ...changes,
  };
  const { dialect } = kinds[service];
  const engine = await embeddedEngine(spec, inPackages('.'));
  const image =
    script === undefined
      ? engine.emptyImage(spec)
      : new ImageBuilder(engine, dialect, spec).run([{ file: 'init', text: script }]);
  const instance = engine.instantiate(image, spec);
  onTestFinished(() => instance.release());
  const start = (seed = 1) => {
    const standalone = new Standalone(instance, dialect, { seed });
    const connect = () => {
      const session = standalone.connect(spec);
      const run = (text: string, ...parameters: unknown[]) => standalone.run(session, { text, parameters });
      return Object.assign(run, { session });
    };
    return { standalone, connect };
  };
  return { instance, start };
}

describe.skipIf(!hasPackages)(`the embedded Postgres (${withoutPackages})`, { timeout }, () => {
  test('serves one transaction at a time, keeps commits through a kill, and refuses a long wait', async () => {
    const { start } = await fresh(
      'postgres',
      { user: 'app', database: 'shop' },
      'create table t (n int primary key)',
    );
    const { standalone, connect } = start();
    const [a, b] = [connect(), connect()];
    expect(a('select current_user, current_database()')).toEqual([
      { current_user: 'app', current_database: 'shop' },
    ]);
    a('begin');
    a('insert into t values ($1)', 1);
    const seen: unknown[] = [];
    b.session.request({ text: 'select n from t where n > $1', parameters: [0] }, (rows) => seen.push(rows));
    expect(seen).toEqual([]);
    a('commit');
    expect(seen).toEqual([[{ n: 1 }]]);
    expect(() => b('insert into t values ($1)', 1)).toThrow('duplicate key');
    b('begin');
    b('insert into t values ($1)', 2);
    standalone.server.kill();
    const after = start();
    const [c, d] = [after.connect(), after.connect()];
    expect(c('select n from t')).toEqual([{ n: 1 }]);
    c('begin');
    expect(() => d('select 1')).toThrow('a query while another transaction stays open is not supported');
  });

  test('has the time and the randomness of the run, and refuses to share a lock between sessions', async () => {
    const { instance, start } = await fresh('postgres');
    const sample = (seed: number) => {
      instance.wipe();
      const { standalone, connect } = start(seed);
      standalone.sleep(3_000_000);
      const rows = connect()('select now()::text, random(), gen_random_uuid()');
      standalone.server.kill();
      return rows;
    };
    const first = sample(1);
    expect(first).toMatchObject([{ now: '2026-01-01 00:00:02+00' }]);
    expect(sample(1)).toEqual(first);
    expect(sample(2)).not.toEqual(first);
    const { connect } = start();
    connect()('select pg_advisory_lock(1)');
    expect(() => connect()('select pg_try_advisory_lock(1)')).toThrow(
      'a session-level advisory lock while other',
    );
  });
});

describe.skipIf(!hasPackages)(`the embedded Redis (${withoutPackages})`, { timeout }, () => {
  test('expires keys and ends waits in virtual time, and goes back to its last save when it is killed', async () => {
    const { start } = await fresh('redis', { password: 'secret' }, 'HSET saved a 1');
    const { standalone, connect } = start();
    const run = connect();
    run('SET lock a PX 1500');
    run('SET lost 1');
    expect(run('BLPOP queue 1')).toBe(null);
    expect(run('PTTL lock')).toBe(500);
    standalone.server.kill();
    const after = start().connect();
    expect([after('KEYS *'), after('HGET saved a')]).toEqual([['saved'], '1']);
  });

  test('refuses a number that Lua would round, but not one that is passed on as text', async () => {
    const run = (await fresh('redis')).start().connect();
    expect(run('EVAL', 'return redis.call("SET", "n", ARGV[1])', 0, '1.5e+20')).toBe('OK');
    expect(() => run('EVAL', 'return redis.call("SET", "n", ARGV[1] + 1)', 0, '7238556057600000')).toThrow(
      'a number of more than 14 digits in a Lua script is not supported',
    );
  });

  test('refuses a command that it lacks', async () => {
    const run = (await fresh('redis')).start().connect();
    expect(() => run('BGREWRITEAOF')).toThrow(/the command BGREWRITEAOF is not supported/i);
  });
});

describe.skipIf(!hasPackages)(`scenarios with embedded engines (${withoutPackages})`, { timeout }, () => {
  const file = inPackages('embedded/visits.yaml');

  test('repeat with pg and ioredis', async () => {
    const { outcomes } = await check(file, { seeds: 1, jobs: 0, twice: true });
    expect(outcomes.map(({ verdict }) => verdict)).toEqual(['passed']);
  });

  test('are unsupported if a service loses power, and say what they cannot show', () => {
    const words = ['run', inPackages('embedded/power-loss.yaml'), '--seeds', '1', '--jobs', '1'];
    const { stdout } = spawnSync(process.execPath, [main, ...words], { encoding: 'utf8' });
    expect(stdout).toContain('needs a power loss with engine: embedded');
    expect(stdout).toContain('cache: the embedded engine imitates Redis');
  });
});

test.each([
  ['cache: { service: redis, engine: embedded }', 'npm install --save-dev js-redis-server@0.3'],
  [
    'standby: { service: redis, engine: embedded, replicaOf: cache }, cache: { service: redis }',
    'a replica is not supported',
  ],
  [
    'cache: { service: redis, engine: embedded, settings: { maxmemory: 1mb } }',
    'the setting maxmemory is not supported',
  ],
])('%s is rejected without packages', async (machines, message) => {
  const folder = mkdtempSync(join(tmpdir(), 'skerry-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'a.yaml'), `schema: 1\nname: a\nmachines: { ${machines} }\n`);
  expect(JSON.stringify(await loadScenario(join(folder, 'a.yaml')))).toContain(message);
});
