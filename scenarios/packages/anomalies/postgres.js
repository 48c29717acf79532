// Known anomalies of Postgres, each with its usual fix. Section numbers are those of the manual of Postgres 15.
// In each round, every client calls `act`, which returns true if it has seen the anomaly. `count` finds those that show in the data.
import pg from 'pg';

export async function connect() {
  const db = new pg.Client(process.env.DATABASE_URL);
  await db.connect();
  return db;
}

export const reset = (db, setUp = '') =>
  db.query(`drop schema public cascade; create schema public; ${setUp}`);

const rowsOf = (sql) => async (db) => (await db.query(sql)).rowCount;
const duplicatesOf = (column, table) => rowsOf(`select from ${table} group by ${column} having count(*) > 1`);

/** Whether the statements end with this SQLSTATE. */
const failsWith = (code, db, sql) =>
  db.query(sql).then(
    () => false,
    (error) => error.code === code || Promise.reject(error),
  );

const [uniqueViolation, serializationFailure, deadlock] = ['23505', '40001', '40P01'];
/** The statements of one query form a transaction, so the lock lasts until its commit. */
const lock = 'select pg_advisory_xact_lock(1);';

/** A poller that asks for what comes after the last row that it has seen. */
const polling = (column, start) => ({
  setUp: 'create table event (id serial, at timestamptz default clock_timestamp())',
  async act(db, { client, memory, isFixed }) {
    if (client > 0) return void (await db.query(`${isFixed ? lock : ''} insert into event default values`));
    for (let poll = 0; poll < 4; poll += 1) {
      const sql = `select ${column}::text as position from event where ${column} > $1 order by ${column}`;
      const { rows } = await db.query(sql, [memory.last ?? start]);
      memory.last = rows.at(-1)?.position ?? memory.last;
      memory.received = (memory.received ?? 0) + rows.length;
    }
  },
  count: async (db, { last = start, received }) =>
    (await db.query(`select from event where ${column} <= $1`, [last])).rowCount - received,
});

export const anomalies = {
  // 13.2.1: a statement sees what was committed before it began.
  'insert … where not exists inserts twice': {
    setUp: 'create table booking (seat int, key int unique)',
    act: (db, { round, isFixed }) =>
      db.query(
        isFixed
          ? `insert into booking values (${round}, ${round}) on conflict do nothing`
          : `insert into booking select ${round} where not exists (select from booking where seat = ${round})`,
      ),
    count: duplicatesOf('seat', 'booking'),
  },

  // 13.2.1: after a wait for a row, only the outer condition is evaluated again.
  'a job is taken twice': {
    setUp: 'create table job (id int primary key, takers int default 0)',
    async act(db, { client, round, isFixed }) {
      await db.query('insert into job values ($1)', [10 * round + client]);
      await db.query(`update job set takers = takers + 1
        where id = (select id from job where takers = 0 order by id limit 1 ${isFixed ? 'for update skip locked' : ''})`);
    },
    count: rowsOf('select from job where takers > 1'),
  },

  'max + 1 gives a number twice': {
    setUp: 'create table invoice (number int)',
    act: (db, { isFixed }) =>
      db.query(`${isFixed ? lock : ''} insert into invoice select coalesce(max(number), 0) + 1 from invoice`),
    count: duplicatesOf('number', 'invoice'),
  },

  // 13.4.2: the snapshot is older than the lock.
  'a lock in the same statement comes too late': {
    setUp: 'create table invoice (number int)',
    act: (db, { isFixed }) =>
      db.query(`${isFixed ? lock : ''} insert into invoice
        select (select coalesce(max(number), 0) + 1 from invoice) from pg_advisory_xact_lock(1)`),
    count: duplicatesOf('number', 'invoice'),
  },

  // 13.2.3, and the doctors of Cahill, Röhm and Fekete, "Serializable isolation for snapshot databases", 2008.
  'write skew within one statement': {
    setUp: 'create table on_call (night int, doctor int)',
    async act(db, { client, round, isFixed }) {
      if (client === 0) await db.query(`insert into on_call values (${round + 1}, 1), (${round + 1}, 2)`);
      if (client !== 1 && client !== 2) return false;
      const leave = `delete from on_call where night = ${round} and doctor = ${client}
        and (select count(*) from on_call where night = ${round}) > 1`;
      await failsWith(
        serializationFailure,
        db,
        `${isFixed ? 'set transaction isolation level serializable;' : ''} ${leave}`,
      );
    },
    count: rowsOf(
      'select generate_series(1, (select max(night) from on_call)) except select night from on_call',
    ),
  },

  // 13.2.1: DO NOTHING yields to a row that the snapshot does not contain.
  'get-or-create returns no row': {
    setUp: 'create table tag (id serial, name int unique)',
    async act(db, { round, isFixed }) {
      const insert = `insert into tag (name) values (${round}) on conflict (name)`;
      const { rowCount } = await db.query(
        isFixed
          ? `${insert} do update set name = excluded.name returning id`
          : `with new as (${insert} do nothing returning id) select id from new union all select id from tag where name = ${round}`,
      );
      return rowCount === 0;
    },
  },

  // 13.2.1: MERGE does not start over, as ON CONFLICT does.
  'MERGE violates a unique index': {
    setUp: 'create table page (id int primary key, hits int)',
    act: (db, { round, isFixed }) =>
      failsWith(
        uniqueViolation,
        db,
        isFixed
          ? `insert into page values (${round}, 1) on conflict (id) do update set hits = page.hits + 1`
          : `merge into page using (select ${round} as id) as hit on page.id = hit.id
             when matched then update set hits = hits + 1 when not matched then insert values (hit.id, 1)`,
      ),
  },

  // The caution under "The Locking Clause" of SELECT.
  'order by … for update returns rows out of order': {
    setUp:
      'create table player (id int, score int); insert into player select n, n from generate_series(1, 5) n',
    async act(db, { client, isFixed }) {
      if (client > 0)
        return void (await db.query(`update player set score = random() * 100 where id = ${client}`));
      const { rows } = await db.query(
        isFixed
          ? 'select score from (select score from player for update) as locked order by score'
          : 'select score from player order by score for update',
      );
      return rows.some(({ score }, index) => score < rows[index - 1]?.score);
    },
  },

  // 13.3.4: each statement locks its rows one after the other. Only two clients take part, so neither waits for a third.
  'two single statements deadlock': {
    setUp: 'create table stock (id int primary key, sold int)',
    act(db, { client, isFixed }) {
      const order = client === 0 || isFixed ? '1, 20' : '20, 1, -1';
      const sql = `insert into stock select generate_series(${order}), 1 on conflict (id) do update set sold = stock.sold + 1`;
      return client < 2 && failsWith(deadlock, db, sql);
    },
  },

  // 13.3.1: the insert locks its table, and then the one to which its foreign key refers. The migration locks them the other way round.
  'a migration deadlocks with an insert': {
    setUp: `create table customer (id int primary key); insert into customer values (1);
      create table purchase (customer int references customer)`,
    act(db, { client, isFixed }) {
      const tables = isFixed ? ['purchase', 'customer'] : ['customer', 'purchase'];
      const migration = tables.map((table) => `alter table ${table} add if not exists note text`).join('; ');
      return (
        client < 2 && failsWith(deadlock, db, client === 0 ? migration : 'insert into purchase values (1)')
      );
    },
  },

  // 13.3.1: each statement locks its tables in the order in which it names them.
  'a join deadlocks with TRUNCATE': {
    setUp: 'create table a (); create table b ()',
    act: (db, { client, isFixed }) =>
      client < 2 &&
      failsWith(deadlock, db, client > 0 ? 'select from a, b' : `truncate ${isFixed ? 'a, b' : 'b, a'}`),
  },

  // 9.17: nextval does not wait for other transactions.
  'ids commit out of order': polling('id', '0'),
  // 9.9.5: a time is read before the commit.
  'timestamps commit out of order': polling('at', '-infinity'),

  // A frequent report of people whose instances migrate at start: the unique violation is in a catalog.
  'create table if not exists fails': {
    act: (db, { round, isFixed }) =>
      db.query(`${isFixed ? lock : ''} create table if not exists table_${round} ()`).then(
        () => false,
        (error) => [uniqueViolation, '42P07', '42710'].includes(error.code) || Promise.reject(error),
      ),
  },

  // 13.2.1: the delete waits for the old rows, and does not see those that have replaced them.
  'delete and insert leave two sets of rows': {
    setUp: 'create table role (name int)',
    async act(db, { client, isFixed }) {
      await db.query(`${isFixed ? lock : ''} delete from role; insert into role values (${client})`);
      return (await db.query('select from role')).rowCount > 1;
    },
  },
};
