/** Features that check a rule about several rows of Postgres, and then add or change one of them. */
import type { Aftermath, Feature } from '../entries.ts';

/** Whether a table has a row for each success of a write, and no two rows agree in a column. */
async function isDistinct({ number, tookEffect }: Aftermath, table: string, column: string, write: string) {
  const rows = await number(`select count(*) from ${table}`);
  return tookEffect(write, rows) && (await number(`select count(distinct ${column}) from ${table}`)) === rows;
}

const checkSeat = `const taken = await query('select from seat where name = $1', [request.body.seat]);
  if (taken.length > 0) return [409, { error: 'taken' }];`;

const insertSeat = (clause = '') =>
  `const [row] = await query('insert into seat (name, owner) values ($1, $2) ${clause}returning *', [request.body.seat, request.user]);`;

const uniqueSeats = () => 'create unique index on seat (name);';

const seat: Feature = {
  traits: ['write skew'],
  schema: (id) => `create table seat (id ${id}, name text, owner text);`,
  variables: { place: ['1A', '1B'] },
  writes: {
    book: { json: { seat: '{place}' }, section: `${checkSeat}\n${insertSeat()}\nreturn [201, row];` },
  },
  guards: {
    'on-conflict': {
      schema: uniqueSeats,
      sections: {
        book: `${insertSeat('on conflict do nothing ')}
          return row ? [201, row] : [409, { error: 'taken' }];`,
      },
    },
    'violation-caught': {
      schema: uniqueSeats,
      wrapper: () => `(request, section) => section(sql).catch((error) => {
        if (error.code === '23505') return [409, { error: 'taken' }];
        throw error;
      })`,
    },
    'violation-500': { schema: uniqueSeats, flaws: { always: 'a unique violation becomes a server error' } },
    'where-not-exists': {
      sections: {
        book: `const insert = 'insert into seat (name, owner) select $1, $2 where not exists (select from seat where name = $1) returning *';
          const [row] = await transaction((query) => query(insert, [request.body.seat, request.user]));
          return row ? [201, row] : [409, { error: 'taken' }];`,
      },
      flaws: { always: 'the subquery does not see an uncommitted booking' },
    },
  },
  holds: (aftermath) => isDistinct(aftermath, 'seat', 'name', 'book'),
};

const quota: Feature = {
  traits: ['write skew'],
  schema: (id) => `create table quota (id ${id}, owner text);`,
  writes: {
    use: {
      section: `if ((await query('select from quota')).length >= 3) return [403, { error: 'used up' }];
        return [201, (await query('insert into quota (owner) values ($1) returning *', [request.user]))[0]];`,
    },
  },
  guards: {
    'lock-counted-rows': {
      wrapper: () => `(request, section) => transaction(async (query) => {
        await query('select from quota order by id for update');
        return section(query);
      })`,
      flaws: { always: 'nothing is locked while the table is empty' },
    },
  },
  async holds({ number, tookEffect }) {
    const used = await number('select count(*) from quota');
    return used <= 3 && tookEffect('use', used);
  },
};

/** Only the last listed class of tickets is limited, so the other values of the variable cannot show a defect. */
const ticket: Feature = {
  traits: ['write skew'],
  schema: (id) => `create table ticket (id ${id}, class text);`,
  variables: { class: ['standing', 'balcony', 'box'] },
  writes: {
    buy: {
      json: { class: '{class}' },
      section: `if (request.body.class === 'box') {
          const sold = await query("select from ticket where class = 'box'");
          if (sold.length > 0) return [409, { error: 'sold out' }];
        }
        return [201, (await query('insert into ticket (class) values ($1) returning *', [request.body.class]))[0]];`,
    },
  },
  holds: async ({ number, tookEffect }) =>
    (await number("select count(*) from ticket where class = 'box'")) <= 1 &&
    tookEffect('buy', await number('select count(*) from ticket')),
};

/** One doctor must stay on call. A defect needs both doctors, and the second listed value of `duty`. */
const oncall: Feature = {
  traits: ['write skew'],
  schema: () => `create table oncall (id text primary key, duty text);
    insert into oncall values ('ann', 'on'), ('bob', 'on');`,
  variables: { doctor: ['ann', 'bob'], duty: ['on', 'off'] },
  writes: {
    report: {
      json: { doctor: '{doctor}', duty: '{duty}' },
      section: `const { doctor, duty } = request.body;
        const present = (await query("select id from oncall where duty = 'on'")).map(({ id }) => id);
        if (!present.includes(doctor)) return [409, { error: 'has gone home' }];
        if (duty === 'off' && present.length === 1) return [409, { error: 'is the last one' }];
        await query('update oncall set duty = $2 where id = $1', [doctor, duty]);
        return [200, { doctor, duty }];`,
    },
  },
  async holds({ rows, answers }) {
    const present = (await rows("select id from oncall where duty = 'on'")).map(({ id }) => id);
    const absent = answers('report').filter(({ duty }) => duty === 'off');
    return present.length > 0 && absent.length <= 1 && !present.includes(absent[0]?.doctor);
  },
};

const folder: Feature = {
  traits: ['write skew'],
  schema: (id) => `create table folder (id int primary key);
    insert into folder values (1);
    create table folder_file (id ${id}, folder int);`,
  writes: {
    upload: {
      section: `if ((await query('select from folder')).length === 0) return [404, { error: 'no such folder' }];
        return [201, (await query('insert into folder_file (folder) values (1) returning *'))[0]];`,
    },
    remove: {
      section: `if ((await query('select from folder_file')).length > 0) return [409, { error: 'not empty' }];
        const removed = await query('delete from folder returning id');
        return removed.length > 0 ? [200, {}] : [404, { error: 'no such folder' }];`,
    },
  },
  read: `const files = 'select count(*)::int from folder_file';
    return [200, (await sql('select exists (select from folder), (' + files + ') as files'))[0]];`,
  async holds({ number, tookEffect }) {
    const files = await number('select count(*) from folder_file');
    const folders = await number('select count(*) from folder');
    return (folders === 1 || files === 0) && tookEffect('upload', files) && tookEffect('remove', 1 - folders);
  },
};

const numberedBy = (expression: string) => `const number = ${expression};
  await query('insert into invoice (number) values ($1) on conflict do nothing', [number]);
  return [201, { number }];`;

const uniqueNumbers = () => 'create unique index on invoice (number);';

const invoice: Feature = {
  traits: ['write skew'],
  schema: (id) => `create table invoice (id ${id}, number text);`,
  writes: {
    issue: {
      section: `const [{ number }] = await query('select coalesce(max(number::int), 1000) + 1 as number from invoice');
        return [201, (await query('insert into invoice (number) values ($1) returning *', [number]))[0]];`,
    },
  },
  guards: {
    'random-number': { schema: uniqueNumbers, sections: { issue: numberedBy(`'INV-' + randomUUID()`) } },
    'number-from-sequence': {
      schema: () => 'create sequence invoice_number start 1001;',
      sections: {
        issue: `return [201, (await query("insert into invoice (number) values (nextval('invoice_number')) returning *"))[0]];`,
      },
    },
    'number-from-clock': {
      schema: uniqueNumbers,
      sections: { issue: numberedBy(`'INV-' + Date.now()`) },
      flaws: { always: 'two invoices in one millisecond get the same number, and one is lost' },
    },
  },
  holds: (aftermath) => isDistinct(aftermath, 'invoice', 'number', 'issue'),
};

const addToNewest = (column: string) =>
  `const [{ total }] = await query('select total from deposit order by ${column} desc limit 1');
  await query('insert into deposit (total) values ($1)', [total + 1]);
  return [201, { total: total + 1 }];`;

/** Each entry holds the running total. */
const deposit: Feature = {
  traits: ['write skew'],
  schema:
    () => `create table deposit (id serial primary key, total int, created_at timestamptz default now());
    insert into deposit (total, created_at) values (0, '1990-01-01');`,
  writes: { make: { section: addToNewest('id') } },
  guards: {
    backdated: {
      wrapper: () => `(request, section) => transaction(async (query) => {
        await query("select pg_advisory_xact_lock(hashtext('deposit'))");
        return section(query);
      })`,
      sections: { make: addToNewest('created_at') },
      flaws: { always: 'now() is the start of the transaction, so the last entry need not look the newest' },
    },
  },
  holds: async ({ number, tookEffect }) => tookEffect('make', await number('select max(total) from deposit')),
};

const insertStay = (clause = '') =>
  `query('insert into room (nights) values ($1) ${clause}returning *', [nights])`;

const nightsOfStay = `const nights = '[' + request.body.arrival + ',' + (Number(request.body.arrival) + 2) + ')';`;

/** Stays of two nights must not overlap. */
const room: Feature = {
  traits: ['write skew'],
  schema: (id) => `create table room (id ${id}, nights int4range);`,
  variables: { arrival: [1, 2, 4] },
  writes: {
    reserve: {
      json: { arrival: '{arrival}' },
      section: `${nightsOfStay}
        if ((await query('select from room where nights && $1', [nights])).length > 0) return [409, { error: 'occupied' }];
        return [201, (await ${insertStay()})[0]];`,
    },
  },
  guards: {
    'exclusion-constraint': {
      schema: () => 'alter table room add exclude using gist (nights with &&);',
      sections: {
        reserve: `${nightsOfStay}
          const [row] = await ${insertStay('on conflict do nothing ')};
          return row ? [201, row] : [409, { error: 'occupied' }];`,
      },
    },
    'lock-per-arrival': {
      wrapper: () => `(request, section) => transaction(async (query) => {
        await query('select pg_advisory_xact_lock(hashtext($1))', ['room:' + request.body.arrival]);
        return section(query);
      })`,
      flaws: { always: 'stays that begin on different days overlap, but take different locks' },
    },
  },
  holds: async ({ number, tookEffect }) =>
    (await number('select count(*) from room a join room b on a.id < b.id and a.nights && b.nights')) === 0 &&
    tookEffect('reserve', await number('select count(*) from room')),
};

export const inserts = { seat, quota, ticket, oncall, folder, invoice, deposit, room };
