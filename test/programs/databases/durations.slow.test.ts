/** Statements and commits of Postgres take time. */
import { describe, expect, test } from 'vitest';
import { integer, message, protocolVersion } from '../../../sim/programs/databases/postgres/wire.ts';
import { freshService, hasServers, withoutServers } from './servers.ts';

const client = '10.0.0.9';

describe.skipIf(!hasServers)(`Postgres (${withoutServers})`, () => {
  /** A server in the middle of the commit of a row. */
  function committing() {
    const service = freshService('postgres');
    const server = service.start({ durationUs: (activity) => (activity === 'syncing' ? 5_000 : 0) });
    const observer = server.connect(service.spec);
    server.run(observer, { text: 'create table note (id int)' });
    const results: unknown[] = [];
    server
      .connect(service.spec, client)
      .request({ text: 'insert into note values (1)' }, (result) => results.push(result));
    server.sleep(4_000);
    return { ...service, server, results, rows: () => observer.requestNow({ text: 'select id from note' }) };
  }

  test('shows and acknowledges a commit only when its sync has ended', () => {
    const { server, results, rows } = committing();
    expect([results, rows()]).toEqual([[], []]);
    server.sleep(1_000);
    expect([results, rows()]).toEqual([[[]], [{ id: 1 }]]);
  });

  test('takes no time between the sync of a commit and its end while nobody replicates', () => {
    const service = freshService('postgres', { wal_level: 'logical' });
    const activities = new Set<string>();
    const server = service.start({ durationUs: (activity) => activities.add(activity).size });
    server.run(server.connect(service.spec, client), { text: 'create table note (id int)' });
    expect([...activities].sort()).toEqual(['executing', 'syncing']);
  });

  test('keeps the locks and the notifications of a commit that replication has sent, until it is visible', () => {
    const { spec, start } = freshService('postgres', { wal_level: 'logical' });
    const server = start({ durationUs: (activity) => (activity === 'committing' ? 5_000 : 0) });
    const observer = server.connect(spec);
    const now = (text: string) => observer.requestNow({ text });
    now('create table note (text text); create publication notes for table note');
    now(`select pg_create_logical_replication_slot('notes', 'pgoutput')`);
    const received: Buffer[] = [];
    const peer = { received: (bytes: Buffer) => void received.push(bytes), closed() {} };
    for (const [options, text] of [
      [
        ['replication', 'database'],
        `START_REPLICATION SLOT notes LOGICAL 0/0 (proto_version '1', publication_names 'notes')`,
      ],
      [[], 'listen news'],
    ] as const) {
      const startUp = message('', integer(protocolVersion, 4), 'user', 'postgres', ...options, '');
      server.server
        .accept({ address: client, port: 1 }, peer)!
        .write(Buffer.concat([startUp, message('Q', text)]));
    }
    const text = `select pg_advisory_xact_lock(1); insert into note values ('replicated'); notify news, 'notified'`;
    server.connect(spec, client).request({ text }, () => {});
    const state = () => [
      String(Buffer.concat(received)).match(/replicated|notified/g),
      now('select count(*)::int as rows, pg_try_advisory_xact_lock(1) as free from note'),
    ];
    server.sleep(4_000);
    expect(state()).toEqual([['replicated'], [{ rows: 0, free: false }]]);
    server.sleep(1_000);
    expect(state()).toEqual([['replicated', 'notified'], [{ rows: 1, free: true }]]);
  });

  test.for([
    ['a crash of the server keeps', false, [{ id: 1 }]],
    ['a power loss can undo', true, []],
  ] as const)('%s a commit that was under way', ([, losesPower, rows]) => {
    const { server, instance, start, spec } = committing();
    server.server.kill();
    if (losesPower) instance.losePower(() => 0, 0);
    const next = start();
    expect(next.run(next.connect(spec), { text: 'select id from note' })).toEqual(rows);
  });
});
