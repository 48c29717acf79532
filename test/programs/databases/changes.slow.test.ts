/** Tracking and undoing changes in the real servers. */
import { describe, expect, test } from 'vitest';
import { trackChanges } from '../../../sim/engine/world/programs/changes.ts';
import { collectingReplies } from '../../../sim/programs/databases/replies.ts';
import { inSteps, restart } from '../../engine/world/tracked.ts';
import { postgresSteps, redisSteps } from './changes.ts';
import { hasServers, withoutServers } from './servers.ts';

describe.skipIf(!hasServers)(`changes (${withoutServers})`, () => {
  test.for([
    ['postgres', postgresSteps],
    ['redis', redisSteps],
  ] as const)(
    'in %s are listed and undone, with the same replies in a recorded run',
    async ([service, steps]) => {
      // The steps cannot wait for a sync in the background.
      const settings = service === 'postgres' ? { fsync: 'off' } : {};
      const machines = { db: { service, password: 'secret', settings } };
      const replies = async (record: boolean) =>
        (await collectingReplies(() => inSteps({ machines }, steps, { record })))[1];
      expect(await replies(true)).toEqual(await replies(false));
    },
  );

  test('are tracked once a lock is released, undone on replicas too, and lost with the disk', () => {
    const machines = {
      db: { service: 'postgres', database: 'shop' },
      reader: { service: 'postgres', replicaOf: 'db' },
    };
    return inSteps({ machines }, function* (world) {
      const db = world.machine('db').database!;
      db.queryNow('create table t (n int); commit; begin; insert into t values (1)');
      expect(() => trackChanges(world)).toThrow(expect.objectContaining({ code: 'WAIT' }));
      db.queryNow('commit');
      yield 100;
      const log = trackChanges(world);
      db.queryNow('delete from t');
      yield 500;
      expect([log.changes().length, log.undo()]).toEqual([1, true]);
      yield 500;
      expect(world.machine('reader').database!.contents()).toEqual({ t: [{ n: 1 }] });
      yield* restart(world, 'db', 'wipe');
      expect(log.undo()).toBe(false);
    });
  });

  test('are found in a second database to which a program connects', () => {
    const program = `
      const message = (type, body) => type + '\\0\\0\\0' + String.fromCharCode(body.length + 5) + body + '\\0';
      const login = message('', '\\0\\x03\\0\\0user\\0postgres\\0database\\0second\\0');
      setTimeout(() => require('net').connect(5432, 'db').write(login + message('Q', 'select 1 as n into t')), 1000);`;
    const machines = { db: { service: 'postgres' }, app: { run: './main.cjs' } };
    return inSteps(
      { machines },
      function* (world) {
        const log = trackChanges(world);
        world.machine('db').database!.queryNow('create database second');
        expect(log.undo()).toBe(false);
        log.save();
        yield 1000;
        expect(log.changes()).toEqual([{ store: 'postgres', place: 'db/t', after: { n: 1 } }]);
      },
      { files: { 'main.cjs': program } },
    );
  });
});
