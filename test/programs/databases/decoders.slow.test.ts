/** Statements as traces show them, from the bytes that a real server has exchanged. */

import { describe, expect, test } from 'vitest';
import type { Statement } from '../../../sim/programs/databases/dialect.ts';
import { kinds } from '../../../sim/programs/databases/kinds.ts';
import { freshService, hasServers, withoutServers } from './servers.ts';

for (const { dialect } of Object.values(kinds)) await dialect.load();

/** Two sessions whose bytes reach their decoders one by one. */
function observed(name: 'postgres' | 'redis') {
  const { start, spec, dialect } = freshService(name);
  const { server } = start();
  const lines: string[] = [];
  const report = ({ text, parameters = [], result = 'waits' }: Statement) =>
    lines.push([text, ...parameters, '→', result].join(' '));
  const connect = () => {
    const decoder = dialect.decoder({
      isDetailed: true,
      originOf: () => ({ task: { name: '' } }),
      report,
      committed() {},
      pushed() {},
      scriptWritesOf: () => undefined,
    });
    const client = dialect.client(spec, (bytes) => {
      for (const byte of bytes) decoder.fromClient(Uint8Array.of(byte));
      connection.write(bytes);
      decoder.settled();
    });
    const received = (bytes: Buffer) => {
      for (const byte of bytes) decoder.fromServer(Uint8Array.of(byte));
      client.received(bytes);
    };
    const connection = server.accept({ address: '10.0.0.9', port: 1 }, { received, closed() {} })!;
    return (text: string, ...parameters: unknown[]) => client.request({ text, parameters }, () => {});
  };
  return { first: connect(), other: connect(), lines };
}

describe.skipIf(!hasServers)(`a decoder (${withoutServers})`, () => {
  test('shows SQL with parameters, rows, lock waits and errors', () => {
    const { first, other, lines } = observed('postgres');
    first('create table t as select generate_series(1, 5) n; begin');
    first('commit; begin');
    first('update t\n  set n = $1 where n = $2 returning n', 9, 1);
    other('delete from t where n = $1', 1);
    first('commit');
    other('select n, null as x from t order by n');
    other('select 1 / $1', 0);
    other('selec $1', 0);
    other('select 1 where false');
    expect(lines).toEqual([
      'create table t as select generate_series(1, 5) n; begin → SELECT 5; BEGIN',
      'commit; begin → COMMIT; BEGIN',
      'update t set n = $1 where n = $2 returning n 9 1 → UPDATE 1 (n: 9)',
      'delete from t where n = $1 1 → waits',
      'commit → COMMIT',
      'delete from t where n = $1 1 → DELETE 0',
      'select n, null as x from t order by n → (n: 2, x: null) (n: 3, x: null) (n: 4, x: null) … 5 rows',
      'select 1 / $1 0 → ERROR 22012: division by zero',
      'selec $1 0 → ERROR 42601: syntax error at or near "selec"',
      'select 1 where false → no rows',
    ]);
  });

  test.for([2, 3])(
    'shows Redis commands in version %i of the protocol, without messages and handshakes',
    (version) => {
      const { first, other, lines } = observed('redis');
      for (const session of [first, other]) session(`hello ${version}`);
      first('client setinfo nonsense 1');
      first('blpop jobs 0');
      other('rpush jobs', 'a b');
      other('get', Buffer.of(0, 255));
      first('subscribe news weather');
      other('publish news x');
      first('unsubscribe');
      first('nonsense');
      expect(lines.map((line) => line.replace(/ERR .*/, 'ERR')).sort()).toEqual([
        'BLPOP jobs 0 → [jobs, a b]',
        'BLPOP jobs 0 → waits',
        'GET \\x00ff → nil',
        'NONSENSE → ERR',
        'PUBLISH news x → 1',
        "RPUSH jobs 'a b' → 1",
        'SUBSCRIBE news weather → [subscribe, news, 1]',
        expect.stringMatching(/^UNSUBSCRIBE → \[unsubscribe/),
      ]);
    },
  );
});
