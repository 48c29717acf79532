/** Statements and commits of Postgres take time. */
import { describe, expect, test } from 'vitest';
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
