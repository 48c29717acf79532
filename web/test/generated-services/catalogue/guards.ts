/** The guards that can wrap the sections of any feature that lists its traits. */
import type { Guard } from './entries.ts';

const lockTable = (feature: string) =>
  `create table ${feature}_lock (id int primary key, version int);
  insert into ${feature}_lock values (1, 0);`;

const lockRow = (feature: string, mode: string) =>
  `await query('select from ${feature}_lock where id = 1 ${mode}');`;

const advisoryLock = (key: string) => `await query('select pg_advisory_xact_lock(hashtext($1))', [${key}]);`;

const inTransaction = (first: string, isolation?: string) =>
  `transaction(async (query) => {
    ${first}
    return section(query);
  }${isolation === undefined ? '' : `, '${isolation}'`})`;

/** Optimistic locking: the transaction only commits if nobody else has raised the version since it began. */
const versioned = (feature: string, conflict = 'new Conflict()') =>
  `transaction(async (query) => {
    const [{ version }] = await query('select version from ${feature}_lock where id = 1');
    const answer = await section(query);
    if (answer[0] >= 300) return answer;
    const raised = await query('update ${feature}_lock set version = version + 1 where version = $1 returning id', [version]);
    if (raised.length === 0) throw ${conflict};
    return answer;
  })`;

/** No scenario stops a live process for as long as this, so the lease only ever runs out after a crash. */
const leaseMs = 10_000;

const takeLease = (feature: string, durationMs = leaseMs) =>
  `(await redis.set('${feature}:lock', randomUUID(), 'PX', ${durationMs}, 'NX'))`;

const waitForLease = (feature: string, durationMs?: number) =>
  `for (; !${takeLease(feature, durationMs)}; request.attempts++) await sleep(10 + Math.random() * 20);`;

const withLease = (feature: string, take: string) =>
  `async (request, section) => {
    ${take}
    try {
      return await section(sql);
    } finally {
      await redis.del('${feature}:lock');
    }
  }`;

const wrapping = (expression: string) => `(request, section) => ${expression}`;

const serializable = `transaction(section, 'serializable')`;

export const retriedSerializable = () =>
  wrapping(`retrying(request, () => ${serializable}.catch(asConflict))`);

const withoutTransaction = { 'crashes between writes': 'a crash leaves the first of two writes' };

/** These are right in a single process that does not crash. */
const sound: Record<string, Guard> = {
  'row-lock': {
    schema: lockTable,
    wrapper: (feature) => wrapping(inTransaction(lockRow(feature, 'for update'))),
  },
  'row-lock-nowait': {
    schema: lockTable,
    wrapper: (feature) =>
      wrapping(`${inTransaction(lockRow(feature, 'for update nowait'))}.catch(asConflict)`),
    onConflict: 'refuses',
    unfitFor: ['guarded read'],
  },
  'advisory-lock': { wrapper: (feature) => wrapping(inTransaction(advisoryLock(`'${feature}'`))) },
  'try-lock-429': {
    wrapper: (feature) =>
      wrapping(
        inTransaction(`const [{ locked }] = await query("select pg_try_advisory_xact_lock(hashtext('${feature}')) as locked");
          if (!locked) throw new Conflict(429);`),
      ),
    onConflict: 'refuses',
    unfitFor: ['guarded read'],
  },
  'session-lock': {
    wrapper: (feature) => `async (request, section) => {
      const client = await pool.connect();
      try {
        await client.query("select pg_advisory_lock(hashtext('${feature}'))");
        return await section(queriesOf(client));
      } finally {
        await client.query("select pg_advisory_unlock(hashtext('${feature}'))");
        client.release();
      }
    }`,
    flaws: withoutTransaction,
  },
  'serializable-retry': { wrapper: retriedSerializable, onConflict: 'retries', unfitFor: ['side effects'] },
  'serializable-409': {
    wrapper: () => wrapping(`${serializable}.catch(asConflict)`),
    onConflict: 'refuses',
    unfitFor: ['side effects'],
  },
  'version-409': {
    schema: lockTable,
    wrapper: (feature) => wrapping(versioned(feature)),
    onConflict: 'refuses',
    unfitFor: ['side effects'],
  },
  'version-200': {
    schema: lockTable,
    wrapper: (feature) =>
      wrapping(versioned(feature, `new Conflict(200, { ok: false, error: 'busy, try again' })`)),
    onConflict: 'refuses',
    unfitFor: ['side effects'],
  },
  'version-retry': {
    schema: lockTable,
    wrapper: (feature) => wrapping(`retrying(request, () => ${versioned(feature)})`),
    onConflict: 'retries',
    unfitFor: ['side effects'],
  },
  mutex: {
    wrapper: (feature) => wrapping(`mutex('${feature}', () => section(sql))`),
    flaws: { 'several processes': 'each process has its own mutex', ...withoutTransaction },
  },
  'mutex-and-transaction': {
    wrapper: (feature) => wrapping(`mutex('${feature}', () => transaction(section))`),
    flaws: { 'several processes': 'each process has its own mutex' },
  },
  'redis-wait': {
    wrapper: (feature) => withLease(feature, waitForLease(feature)),
    onConflict: 'retries',
    flaws: withoutTransaction,
  },
  'redis-409': {
    wrapper: (feature) => withLease(feature, `if (!${takeLease(feature)}) throw new Conflict();`),
    onConflict: 'refuses',
    flaws: withoutTransaction,
    unfitFor: ['guarded read'],
  },
};

/** Snapshot isolation stops rivals that update the same row, and no others. */
const snapshots: Record<string, Guard> = {
  'repeatable-read': {
    wrapper: () => wrapping(`transaction(section, 'repeatable read').catch(asConflict)`),
    onConflict: 'refuses',
    flaws: { 'write skew': 'repeatable read allows write skew' },
    unfitFor: ['side effects'],
  },
  'snapshot-before-lock': {
    wrapper: (feature) =>
      wrapping(
        `retrying(request, () => ${inTransaction(advisoryLock(`'${feature}'`), 'repeatable read')}.catch(asConflict))`,
      ),
    onConflict: 'retries',
    flaws: { 'write skew': 'the snapshot is taken before the lock is granted' },
    unfitFor: ['side effects'],
  },
};

const defective: Record<string, Guard> = {
  none: { flaws: { always: 'nothing keeps rivals apart', ...withoutTransaction } },
  'bare-transaction': {
    wrapper: () => wrapping('transaction(section)'),
    flaws: { always: 'a transaction at read committed does not keep rivals apart' },
  },
  'lock-per-user': {
    wrapper: (feature) => wrapping(inTransaction(advisoryLock(`'${feature}:' + request.user`))),
    flaws: { always: 'each user has a lock of their own, but the data is shared' },
    unfitFor: ['one user', 'worker'],
  },
  'lock-outside-transaction': {
    schema: lockTable,
    wrapper: (feature) => `async (request, section) => {
      await sql('select from ${feature}_lock where id = 1 for update');
      return section(sql);
    }`,
    flaws: { always: 'the lock ends with its statement', ...withoutTransaction },
  },
  'shared-lock': {
    schema: lockTable,
    wrapper: (feature) => wrapping(inTransaction(lockRow(feature, 'for share'))),
    flaws: { always: 'rivals can hold a shared lock together' },
  },
  'lock-on-missing-row': {
    schema: (feature) => `create table ${feature}_lock (id int primary key);`,
    wrapper: (feature) => wrapping(inTransaction(lockRow(feature, 'for update'))),
    flaws: { always: 'the row that should be locked does not exist' },
  },
  'try-lock-unchecked': {
    wrapper: (feature) =>
      wrapping(
        inTransaction(`const [locked] = await query("select pg_try_advisory_xact_lock(hashtext('${feature}'))");
          if (!locked) throw new Conflict();`),
      ),
    flaws: { always: 'the code tests the row instead of the boolean in it' },
  },
  'unlock-before-commit': {
    wrapper: (feature) => wrapping(`transaction((query) => mutex('${feature}', () => section(query)))`),
    flaws: { always: 'the mutex is released before the commit' },
    unfitFor: ['side effects'],
  },
  'serializable-500': {
    wrapper: () => wrapping(serializable),
    flaws: { always: 'a serialization failure becomes a server error' },
    unfitFor: ['side effects', 'retried'],
  },
  'conflict-swallowed': {
    schema: lockTable,
    wrapper: (feature) =>
      wrapping(`${versioned(feature, 'Object.assign(new Conflict(), { answer })')}.catch((error) => {
        if (error instanceof Conflict) return error.answer;
        throw error;
      })`),
    flaws: { always: 'a request that was rolled back still reports success' },
    unfitFor: ['side effects'],
  },
  'pool-inside-transaction': {
    wrapper: (feature) =>
      wrapping(`transaction(async (query) => {
        ${advisoryLock(`'${feature}'`)}
        return section(sql);
      })`),
    flaws: {
      always: 'the holder of the lock needs a second connection, and its rivals can hold all of them',
      ...withoutTransaction,
    },
    unfitFor: ['worker'],
  },
  'redis-get-then-set': {
    wrapper: (feature) =>
      withLease(
        feature,
        `while (await redis.get('${feature}:lock')) await sleep(20);
        await redis.set('${feature}:lock', '1', 'PX', ${leaseMs});`,
      ),
    flaws: { always: 'two rivals can both find the lock free', ...withoutTransaction },
  },
  'redis-short-lease': {
    wrapper: (feature) => withLease(feature, waitForLease(feature, 10)),
    onConflict: 'retries',
    flaws: { always: 'the lease lasts ten milliseconds instead of ten seconds', ...withoutTransaction },
  },
  'redis-loser-unlocks': {
    wrapper: (feature) => `async (request, section) => {
      try {
        if (!${takeLease(feature)}) throw new Conflict();
        return await section(sql);
      } finally {
        await redis.del('${feature}:lock');
      }
    }`,
    onConflict: 'refuses',
    flaws: {
      always: 'a refused request releases the lock, which lets a third one in',
      ...withoutTransaction,
    },
    unfitFor: ['guarded read', 'worker'],
  },
};

export const sharedGuards: Readonly<Record<string, Guard>> = { ...sound, ...snapshots, ...defective };
