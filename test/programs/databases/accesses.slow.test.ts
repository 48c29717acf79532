/** What statements read, write and commit, and control over their results. */
import { describe, expect, test } from 'vitest';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import type { World } from '../../../sim/engine/world/world.ts';
import { loadParser, readWriteSetOf } from '../../../sim/programs/databases/postgres/read-write-set.ts';
import { followed } from '../process/followed.ts';
import { hasServers, withoutServers } from './servers.ts';

test.each([
  ['select count(*), now() from a x join public."B" using (id) for update of x', 'a B', ''],
  ["insert into a values ('update b')", '', 'a'],
  ['insert into a select * from b on conflict do nothing', 'a b', 'a'],
  ['with a as (select * from a), gone as (delete from b returning *) select * from a, gone', 'a b', 'b'],
  ["select extract(year from now()), trim(' a'), coalesce(1, 2)", '', ''],
  ['select transfer(1, 2)', '*', '*'],
  ['call transfer()', '*', '*'],
  ['selec', '*', '*'],
])('%s reads "%s" and writes "%s"', async (sql, ...expected) => {
  await loadParser();
  const { reads, writes } = readWriteSetOf(sql);
  expect([reads.join(' '), writes.join(' ')]).toEqual(expected);
});

/** Sends its arguments in one write, and prints when each piece of the replies arrives. */
const client = `
  const [port, ...texts] = process.argv.slice(2);
  const message = (type, body) => type + '\\0\\0\\0' + String.fromCharCode(body.length + 5) + body + '\\0';
  const sql = message('', '\\0\\x03\\0\\0user\\0postgres\\0') + texts.map((text) => message('Q', text)).join('');
  setTimeout(() => require('net').connect(port, 'db')
    .on('data', (bytes) => console.log(Math.floor(process.uptime() + 0.1), String(bytes).trim()))
    .on('error', ({ code }) => console.log(code))
    .write(port === '5432' ? sql : texts.join('\\r\\n') + '\\r\\n'), 100);`;

function sending(service: 'postgres' | 'redis', texts: readonly string[]) {
  const app = { run: './main.cjs', args: [service === 'redis' ? '6379' : '5432', ...texts] };
  return followed({ machines: { db: { service }, app }, duration: '3s' }, { 'main.cjs': client });
}

const summaryOf = ({ writes, committedUs, isCommit, error }: Access): string =>
  [...writes, committedUs && 'committed', isCommit && 'commits', error?.code].filter(Boolean).join(' ');

const sessions = {
  postgres: [
    ['create table t (n int unique initially deferred)', 'db/* committed'],
    ['update t set n = 1', 'db/t'],
    ['begin', ''],
    ['insert into t values (1)', 'db/t committed'],
    ['savepoint s', ''],
    ['insert into t values (2)', 'db/t'],
    ['select 1 / 0', '22012'],
    ['rollback to s', ''],
    ['commit', 'commits'],
    ['begin; insert into t values (1)', 'db/t'],
    ['commit', '23505'],
    ['begin; delete from t; rollback', 'db/t'],
    ['begin; select * from t; commit', ''],
  ],
  redis: [
    ['SET a x NX', 'db/a committed'],
    ['SET a y NX', 'db/a'],
    ['DEL b', 'db/b'],
    ['INCR a', 'db/a ERR'],
    ['MULTI', ''],
    ['INCR b', 'db/b committed'],
    ['LPOP c', 'db/c'],
    ['EXEC', 'commits'],
    ['MULTI', ''],
    ['INCR b', 'db/b'],
    ['DISCARD', ''],
  ],
} as const;

describe.skipIf(!hasServers)(`accesses (${withoutServers})`, () => {
  test.each(['postgres', 'redis'] as const)('to %s say what was committed', async (service) => {
    const texts = sessions[service].map(([text]) => text);
    const { log } = await (await sending(service, texts))();
    expect(log.map((access, at) => [texts[at], summaryOf(access)])).toEqual(sessions[service]);
  });

  test('have results that can be held one by one, or lost', async () => {
    const run = await sending('redis', ['PING', 'INCR a', 'INCR a']);
    const printed = async (prepare: (world: World) => void) =>
      (await run({ prepare })).world.machine('app').output.stdout;
    const hold = (world: World) =>
      world.programs.accesses.subscribe((_, result) =>
        world.at(world.programs.accesses.log.length * 1_000_000, result.hold!()),
      );
    const lose = (world: World) => world.programs.accesses.subscribe((_, result) => result.disconnect!());
    expect(await printed(hold)).toEqual(['0 +PONG', '1 :1', '2 :2']);
    expect(new Set(await printed(lose))).toEqual(new Set(['ECONNRESET']));
  });
});
