/** Features of a shop, whose amounts of money must agree with what has been booked, sold or returned. */
import type { Feature, Guard } from '../entries.ts';

const inTransaction = () => '(request, section) => transaction(section)';

const book = (cents: number) => ({
  section: `const [last] = await query('select line, total from statement order by line desc limit 1');
    const insert = 'insert into statement (line, cents, total) values ($1, $2, $3) returning total';
    const cents = ${cents};
    return [201, (await query(insert, [last.line + 1, cents, last.total + cents]))[0]];`,
});

/** Two different writes add entries that carry the running total. The account may be overdrawn. */
const statement: Feature = {
  traits: ['write skew'],
  schema: (id) => `create table statement (id ${id}, line int, cents int, total int);
    insert into statement (line, cents, total) values (1, 0, 0);`,
  writes: { topup: book(100), fee: book(-7) },
  guards: {
    'unique-line': {
      schema: () => 'create unique index on statement (line);',
      wrapper: () => `(request, section) => section(sql).catch((error) => {
        throw error.code === '23505' ? new Conflict() : error;
      })`,
      onConflict: 'refuses',
    },
    'mutex-per-route': {
      wrapper: () => '(request, section) => mutex(request.path, () => section(sql))',
      flaws: { always: 'a top-up and a fee take different mutexes, and build on the same total' },
    },
  },
  async holds({ number, tookEffect }) {
    const total = await number('select total from statement order by line desc limit 1');
    return (
      total === (await number('select sum(cents) from statement')) &&
      tookEffect('topup', await number('select count(*) from statement where cents > 0')) &&
      tookEffect('fee', await number('select count(*) from statement where cents < 0'))
    );
  },
};

const returnCredits = `await redis.hincrby('artwork:account', 'credits', 10);`;
const sold = `return [409, { error: 'sold' }];`;

const payThenClaim = (ifLost: string) => ({
  buy: `const [unsold] = await query('select from artwork where id = $1 and owner is null', [request.body.id]);
    if (!unsold) ${sold}
    if ((await redis.hincrby('artwork:account', 'credits', -10)) < 0) {
      ${returnCredits}
      return [402, { error: 'too few credits' }];
    }
    const claim = 'update artwork set owner = $2 where id = $1 and owner is null returning id, owner';
    const [row] = await query(claim, [request.body.id, request.user]);
    if (row) return [200, row];
    ${ifLost}`,
});

/** A purchase takes credits from a hash in Redis, in which the read also counts views. No answer shows the credits. */
const artwork: Feature = {
  // Neither guard returns the credits if the process dies just after taking them.
  unfitFor: ['crashes'],
  schema: () => `create table artwork (id int primary key, owner text);
    insert into artwork values (1, null), (2, null);`,
  setup: `await redis.hsetnx('artwork:account', 'credits', 1000);`,
  variables: { piece: [1, 2] },
  writes: { buy: { json: { id: '{piece}' } } },
  read: `await redis.hincrby('artwork:account', 'views', 1);
    return [200, { items: await sql('select * from artwork order by id') }];`,
  guards: {
    'loser-refunded': { sections: payThenClaim(`${returnCredits}\n${sold}`) },
    'loser-pays': {
      sections: payThenClaim(sold),
      flaws: { always: 'the loser of the claim is refused, but does not get the credits back' },
    },
  },
  async holds({ number, stored, tookEffect }) {
    const sales = await number('select count(owner) from artwork');
    return tookEffect('buy', sales) && (await stored('artwork:account', 'credits')) === 1000 - 10 * sales;
  },
};

const alreadyRefunded = `return [409, { error: 'already refunded' }];`;
const markRefunded = `await query("update refund set status = 'refunded' where id = $1 and status = 'paid' returning id", [order.id])`;

const refunding = (mark: string): Guard => ({
  wrapper: inTransaction,
  sections: {
    grant: `const [order] = await query('select id, status from refund where id = $1', [request.body.order]);
      if (order.status !== 'paid') ${alreadyRefunded}
      ${mark}
      await query('update refund_balance set cents = cents + 50');
      return [200, { refunded: order.id }];`,
  },
});

/** Each order can be refunded once. */
const refund: Feature = {
  schema: () => `create table refund (id int primary key, status text);
    insert into refund values (1, 'paid'), (2, 'paid');
    create table refund_balance (id int primary key, cents int);
    insert into refund_balance values (1, 0);`,
  variables: { order: [1, 2] },
  writes: { grant: { json: { order: '{order}' } } },
  read: `const orders = 'select json_agg(status order by id) from refund';
    return [200, (await sql('select cents, (' + orders + ') as orders from refund_balance'))[0]];`,
  guards: {
    'result-checked': refunding(`const [marked] = ${markRefunded};\nif (!marked) ${alreadyRefunded}`),
    'result-ignored': {
      ...refunding(`${markRefunded};`),
      flaws: { always: 'a request whose update matches no row pays the refund again' },
    },
  },
  async holds({ number, tookEffect }) {
    const refunds = await number("select count(*) from refund where status = 'refunded'");
    return (
      tookEffect('grant', refunds) && (await number('select cents from refund_balance')) === 50 * refunds
    );
  },
};

const basketClosed = `return [409, { error: 'checked out' }];`;
const sumOfItems = 'select coalesce(sum(cents), 0)::int from basket_item';

const addUnder = (lock: string) =>
  `const [open] = await query("select from basket where status = 'open' ${lock}");
  if (!open) ${basketClosed}
  return [201, (await query('insert into basket_item (cents) values (25) returning *'))[0]];`;

const closeThenSum = `const [closed] = await query("update basket set status = 'closed' where status = 'open' returning id");
  if (!closed) ${basketClosed}
  return [200, (await query('update basket set billed = (${sumOfItems}) returning billed'))[0]];`;

/** The checkout bills every item, and none can be added afterwards. */
const basket: Feature = {
  schema: (id) => `create table basket (id int primary key, status text, billed int);
    insert into basket values (1, 'open', null);
    create table basket_item (id ${id}, cents int);`,
  writes: { add: { section: addUnder('for share') }, checkout: { section: closeThenSum } },
  read: `return [200, (await sql('select status, billed, (${sumOfItems}) as worth from basket'))[0]];`,
  guards: {
    // Additions need not wait for each other. The checkout waits for all of them, and only then adds up.
    'share-to-add': { wrapper: inTransaction },
    'key-share-to-add': {
      wrapper: inTransaction,
      sections: { add: addUnder('for key share') },
      flaws: { always: 'a lock on the key does not hold up a change of the status' },
    },
    'sum-while-closing': {
      wrapper: inTransaction,
      sections: {
        checkout: `const close = "update basket set status = 'closed', billed = (${sumOfItems}) where status = 'open' returning billed";
          const [row] = await query(close);
          if (!row) ${basketClosed}
          return [200, row];`,
      },
      flaws: { always: 'the sum lacks the items for which the update has waited' },
    },
  },
  holds: async ({ number, tookEffect }) =>
    (await number(`select count(*) from basket where billed <> (${sumOfItems})`)) === 0 &&
    tookEffect('add', await number('select count(*) from basket_item')) &&
    tookEffect('checkout', await number('select count(billed) from basket')),
};

export const money = { statement, artwork, refund, basket };
