/** Real servers under the preloaded library, without a world. */

import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { Choices } from '../../../sim/engine/kernel/choices.ts';
import { QueryError } from '../../../sim/programs/databases/dialect.ts';
import { censor } from '../../../sim/programs/databases/redis/engine.ts';
import { isRelease } from '../../release.ts';
import { freshService, hasServers, withoutServers } from './servers.ts';

type Below = (limit: number) => number;

const schema = `create table account (id int primary key, n int); insert into account select g, 100 from generate_series(1, 3) g;
  create table event (id uuid default gen_random_uuid(), at timestamptz default now(), r float default random())`;

const statements = (below: Below) => [
  `begin isolation level ${['read committed', 'serializable'][below(2)]}`,
  'begin',
  'commit',
  `update account set n = n * 3 % 1000 where id = ${1 + below(3)} returning n`,
  `update account set n = n + 1 where id = ${1 + below(3)} returning n`,
  'select * from account for update skip locked',
  'insert into event default values returning *, xmin, ctid',
  'select clock_timestamp(), pg_backend_pid(), txid_current(), pg_current_wal_insert_lsn()',
  'select pid, state, wait_event from pg_stat_activity',
  `set lock_timeout = ${300 * below(3)}`,
  'select pg_sleep(0.1)',
];

const commands = (below: Below) => [
  `sadd s a${below(500)} b${below(500)}`,
  `set k${below(9)} v px ${1 + below(500)}`,
  ...[
    'spop s',
    'smembers s',
    'randomkey',
    'scan 0',
    'time',
    'info everything',
    'blpop l 0.05',
    'rpush l x',
    'xadd x * a b',
  ],
  ...['flushall async', 'bgsave', 'bgrewriteaof', 'client list', 'eval "return tostring(math.random())" 0'],
];

/** Four sessions, and a power loss in the middle. Returns a hash of all results and their order. */
function fingerprint(name: 'postgres' | 'redis', seed: number): string {
  const choices = new Choices(String(seed));
  const below: Below = (limit) => choices.below(limit, 'test');
  const { start, spec, instance, release } = freshService(
    name,
    name === 'redis' ? { appendonly: 'yes' } : {},
  );
  const hash = createHash('sha256');
  for (const life of [0, 1]) {
    const server = start({ seed: seed + life, choose: below, durationUs: () => below(40_000) });
    if (name === 'postgres' && life === 0) server.run(server.connect(spec), { text: schema });
    server.sleep(300_000);
    const idle = [0, 1, 2, 3].map(() => server.connect(spec, '10.0.0.9'));
    for (let step = 0; step < 80; step += 1) {
      server.sleep(below(60_000));
      const all = (name === 'postgres' ? statements : commands)(below);
      const [session] = idle.splice(below(4), 1);
      session?.request({ text: all[below(all.length)]! }, (result) => {
        hash.update(`${step} ${result instanceof QueryError ? result.message : JSON.stringify(result)}`);
        idle.push(session);
      });
    }
    server.server.kill();
    hash.update(String(instance.losePower(below, 0)));
  }
  release();
  return hash.digest('hex');
}

test.each([
  ['$', ''],
  ['=', 'txt:'],
])("Redis's list of clients does not reveal the real length of earlier replies (type %s)", (type, format) => {
  const reply = (sent: number) => {
    const clients = [4, 5].map((id) => `id=${id} addr=10.0.0.9:1 tot-net-out=${sent} tot-cmds=16\n`);
    const text = format + clients.join('');
    return `${type}${text.length}\r\n${text}\r\n`;
  };
  const value = '$14\r\n tot-net-out=7\r\n';
  expect(String(censor(Buffer.from(reply(11_033) + value)))).toBe(reply(0) + value);
});

describe.skipIf(!hasServers)(`a real server (${withoutServers})`, () => {
  test.for(['postgres', 'redis'] as const)(
    '%s gives the same results for the same seed, and others for others',
    (name) => {
      const seeds = Array.from(
        { length: process.env.SKERRY_LONG === '1' ? 100 : isRelease ? 4 : 2 },
        (_, index) => index + 1,
      );
      const first = seeds.map((seed) => fingerprint(name, seed));
      expect(seeds.map((seed) => fingerprint(name, seed))).toEqual(first);
      expect(new Set(first).size).toBe(seeds.length);
    },
  );

  test('detects a deadlock after one virtual second', () => {
    const { start, spec } = freshService('postgres');
    const server = start();
    const [left, right] = [server.connect(spec), server.connect(spec)];
    const results: unknown[] = [];
    server.run(left, { text: 'begin; select pg_advisory_xact_lock(1)' });
    server.run(right, { text: 'begin; select pg_advisory_xact_lock(2)' });
    left.request({ text: 'select pg_advisory_xact_lock(2)' }, (result) => results.push(result));
    right.request({ text: 'select pg_advisory_xact_lock(1)' }, (result) => results.push(result));
    server.sleep(999_000);
    expect(results).toEqual([]);
    server.sleep(2_000);
    expect(results.filter((result) => result instanceof QueryError)).toMatchObject([{ code: '40P01' }]);
  });

  test('takes and returns megabytes, also while it waits', () => {
    const { start, spec, dialect } = freshService('redis');
    const server = start();
    const value = 'abc'.repeat(1_000_000);
    const session = server.connect(spec);
    session.request({ text: 'blpop nothing 1' }, () => {});
    server.run(session, { text: 'set large', parameters: [value] });
    expect(dialect.contents((text, parameters = []) => server.run(session, { text, parameters }))).toEqual({
      large: value,
    });
  });

  test('runs a parallel query', () => {
    const { start, spec } = freshService('postgres', {
      parallel_setup_cost: '0',
      parallel_tuple_cost: '0',
      min_parallel_table_scan_size: '0',
    });
    const server = start();
    const session = server.connect(spec);
    server.run(session, { text: 'create table t as select generate_series(1, 20000) n; analyze t' });
    expect(JSON.stringify(server.run(session, { text: 'explain analyze select sum(n) from t' }))).toContain(
      'Workers Launched: 2',
    );
  });

  test.for([
    ['postgres', 'do $$ begin loop end loop; end $$'],
    ['redis', 'eval "while true do end" 0'],
  ] as const)('%s is killed when a query does not end', ([name, text]) => {
    /** The limit also applies to the start of the server, so a slow machine gets a longer one. */
    const connected = (turnMsMax: number) => {
      const { start, spec } = freshService(name);
      try {
        const server = start({ turnMsMax });
        const session = server.connect(spec);
        return { turnMsMax, ask: () => server.run(session, { text }) };
      } catch (error) {
        if (turnMsMax > 10_000) throw error;
        return undefined;
      }
    };
    const { turnMsMax, ask } = connected(1500) ?? connected(15_000)!;
    expect(ask).toThrow(`${turnMsMax / 1000} s of real time`);
  });
});
