/** Replication can announce a commit before it is visible. The same pair of queries shows that on a real, busy server. */

import { describe, expect, test } from 'vitest';
import { hasPackages, inPackages, withoutPackages } from '../../../test/packages/installed.ts';
import { hasServers, withoutServers } from '../../../test/programs/databases/servers.ts';
import { followed } from '../../../test/programs/process/followed.ts';
import { counterexampleOf } from '../counterexample.ts';

const schema = `
  create table orders (id text primary key);
  create table shipments (id text primary key);
  create publication orders for table orders;
  select pg_create_logical_replication_slot('orders', 'pgoutput');`;

/** Places orders, and ships each one that replication announces. It looks for an order once, or until it is there. */
const outbox = `
  const { Client, Pool } = require('pg');
  const { setTimeout: sleep } = require('timers/promises');
  const db = new Pool({ host: 'db', user: 'postgres' });
  async function ship(id) {
    const { rowCount } = await db.query('insert into shipments select id from orders where id = $1', [id]);
    if (rowCount === 0 && process.argv[2] === 'patient') await sleep(10).then(() => ship(id));
  }
  (async () => {
    const stream = new Client({ host: 'db', user: 'postgres', replication: 'database' });
    await stream.connect();
    stream.connection.on('copyData', ({ chunk }) => String(chunk).match(/order-\\d{4}/)?.forEach(ship));
    stream.query("START_REPLICATION SLOT orders LOGICAL 0/0 (proto_version '1', publication_names 'orders')");
    await db.query('listen placed');
    for (let id = 1000; id < 1060; id++) await db.query('insert into orders values ($1)', ['order-' + id]);
    await db.query("notify placed, 'all'");
  })();`;

const shipping = (variant: 'hasty' | 'patient') =>
  followed(
    {
      machines: {
        db: {
          service: 'postgres',
          init: './schema.sql',
          settings: { wal_level: 'logical', wal_sender_timeout: 0 },
        },
        app: { run: './main.cjs', args: [variant] },
      },
      ...{ duration: '2s', recovery: '100ms' },
      invariants: {
        shipped: { sql: 'select id from orders except select id from shipments', when: 'after-recovery' },
      },
    },
    { 'schema.sql': schema, 'main.cjs': outbox },
    inPackages('node_modules'),
  );

/** Prints how often the replica has shown a row that the primary did not show afterwards. */
const reader = `
  const { Pool } = require('pg');
  const [db, replica] = ['db', 'replica'].map((host) => new Pool({ host, user: 'postgres' }));
  const has = async (pool, id) => (await pool.query('select from orders where id = $1', [id])).rowCount > 0;
  (async () => {
    for (let id = 0; id < 60; id++) {
      const insert = db.query('insert into orders values ($1)', [id]);
      while (!(await has(replica, id)));
      if (!(await has(db, id))) return console.log('ahead');
      await insert;
    }
  })();`;

describe.skipIf(!hasPackages || !hasServers)(`replication (${withoutPackages}; ${withoutServers})`, () => {
  test('makes an outbox lose an order that it looks for only once, and the counterexample is about that order', async () => {
    const { outcome } = await (await shipping('hasty'))({ record: true });
    const [{ id }] = outcome.violations[0]!.about.rows as [{ id: string }];
    const { steps, pattern } = counterexampleOf(outcome)!;
    const shown = steps.flatMap((step) => {
      if (step.type !== 'event') return [];
      if (step.event.type === 'push') return step.event.text;
      return step.event.type === 'statement' ? `${step.event.parameters} ${step.event.result}` : [];
    });
    expect(shown).toEqual([`INSERT orders (id: ${id})`, `${id} INSERT 0`, `${id} INSERT 1`]);
    expect(pattern).toBe('invisible commit');
  });

  test('lets an outbox pass that looks until the order is there', async () => {
    const { outcome, trace } = await (await shipping('patient'))({ record: true });
    expect(outcome.verdict).toBe('passed');
    expect(trace).toContainEqual(expect.objectContaining({ type: 'statement', result: 'INSERT 0' }));
    expect(trace).toContainEqual(
      expect.objectContaining({ stage: 'received', kind: 'notification', channel: 'placed', text: 'all' }),
    );
  });

  test('can show a row on a replica before its primary does', async () => {
    const machines = {
      db: { service: 'postgres', init: './schema.sql' },
      replica: { service: 'postgres', replicaOf: 'db' },
      app: { run: './main.cjs' },
    };
    const files = { 'schema.sql': 'create table orders (id int)', 'main.cjs': reader };
    const run = await followed(
      { machines, duration: '2s', recovery: '0s' },
      files,
      inPackages('node_modules'),
    );
    expect((await run()).world.machine('app').output.stdout).toEqual(['ahead']);
  });
});
