/** Features whose rivals update the same row of Postgres. */
import type { Feature } from '../entries.ts';

const likes: Feature = {
  traits: [],
  schema: () => `create table likes (id int primary key, total int);
    insert into likes values (1, 0);`,
  writes: {
    add: {
      section: `const [{ total }] = await query('select total from likes');
        await query('update likes set total = $1', [total + 1]);
        return [200, { total: total + 1 }];`,
    },
  },
  guards: {
    'one-statement': {
      sections: {
        add: `return [200, (await query('update likes set total = total + 1 returning total'))[0]];`,
      },
    },
    'compare-and-set': {
      sections: {
        add: `const [{ total }] = await query('select total from likes');
          const [row] = await query('update likes set total = $1 + 1 where total = $1 returning total', [total]);
          if (!row) throw new Conflict(200, { ok: false, error: 'busy, try again' });
          return [200, { ok: true, ...row }];`,
      },
      onConflict: 'refuses',
    },
    'compare-and-set-unchecked': {
      sections: {
        add: `const [{ total }] = await query('select total from likes');
          await query('update likes set total = $1 + 1 where total = $1', [total]);
          return [200, { ok: true }];`,
      },
      flaws: { always: 'an update that matches no row still reports success' },
    },
  },
  holds: async ({ number, tookEffect }) => tookEffect('add', await number('select total from likes')),
};

const stampLater = (statement: string) => ({
  earn: `const [{ total }] = await query('select total from stamps');
    setTimeout(() => sql(${statement}).catch(console.error), 200);
    return [202, {}];`,
});

/** A write that follows the response, which the scenario does not declare. */
const stamps: Feature = {
  schema: () => `create table stamps (id int primary key, total int);
    insert into stamps values (1, 0);`,
  writes: { earn: {} },
  // The pending writes are timers, which no query can count. They fire while the hammer waits.
  backlog: 'select 0',
  guards: {
    'increment-later': { sections: stampLater(`'update stamps set total = total + 1'`) },
    'overwrite-later': {
      sections: stampLater(`'update stamps set total = $1', [total + 1]`),
      flaws: { always: 'the total that was read before the response is written back after it' },
    },
  },
  unfitFor: ['crashes'],
  holds: async ({ number, tookEffect }) => tookEffect('earn', await number('select total from stamps')),
};

const checkBalance = `const [{ cents }] = await query('select cents from balance');
  if (cents < 30) return [422, { error: 'too little money' }];`;

const balance: Feature = {
  traits: [],
  schema: () => `create table balance (id int primary key, cents int);
    insert into balance values (1, 100);`,
  writes: {
    spend: {
      section: `${checkBalance}
        return [200, (await query('update balance set cents = cents - 30 returning cents'))[0]];`,
    },
  },
  guards: {
    'one-statement': {
      sections: {
        spend: `const [row] = await query('update balance set cents = cents - 30 where cents >= 30 returning cents');
          return row ? [200, row] : [422, { error: 'too little money' }];`,
      },
    },
    'refusal-after-write': {
      sections: {
        spend: `${checkBalance}
          const [row] = await query('update balance set cents = cents - 30 returning cents');
          return row.cents >= 0 ? [200, row] : [422, { error: 'too little money' }];`,
      },
      flaws: { always: 'a refused request keeps the money' },
    },
  },
  async holds({ number, tookEffect }) {
    const cents = await number('select cents from balance');
    return cents >= 0 && tookEffect('spend', (100 - cents) / 30);
  },
};

const closeAfterCheck = (status: string) => ({
  section: `const [{ status }] = await query('select status from shipment');
    if (status !== 'open') return [409, { error: 'closed' }];
    return [200, (await query("update shipment set status = '${status}' returning *"))[0]];`,
});

const closeIfOpen = (status: string) =>
  `const [row] = await query("update shipment set status = '${status}' where status = 'open' returning *");
  return row ? [200, row] : [409, { error: 'closed' }];`;

const shipment: Feature = {
  traits: [],
  schema: () => `create table shipment (id int primary key, status text);
    insert into shipment values (1, 'open');`,
  writes: { send: closeAfterCheck('sent'), cancel: closeAfterCheck('cancelled') },
  guards: { 'one-statement': { sections: { send: closeIfOpen('sent'), cancel: closeIfOpen('cancelled') } } },
  holds: async ({ answers }) => answers('send').length + answers('cancel').length <= 1,
};

const extendInOneStatement = `const [row] = await query("update subscription set until = greatest(until, now()) + interval '30 days' returning until");`;

const subscription: Feature = {
  traits: [],
  schema: () => `create table subscription (id int primary key, until timestamptz);
    insert into subscription values (1, null);`,
  writes: {
    renew: {
      section: `const [{ until }] = await query('select until from subscription');
        const extended = new Date(Math.max(until, Date.now()) + 30 * 86_400_000);
        return [200, (await query('update subscription set until = $1 returning until', [extended]))[0]];`,
    },
  },
  guards: {
    'one-statement': { sections: { renew: `${extendInOneStatement}\nreturn [200, row];` } },
    // The first renewal answers later than those that follow it.
    'slow-welcome': {
      sections: {
        renew: `${extendInOneStatement}
          if (row.until - Date.now() < 45 * 86_400_000) await sleep(100);
          return [200, row];`,
      },
    },
  },
  async holds({ number, tookEffect }) {
    const days = await number('select extract(epoch from until - now()) / 86400 from subscription');
    return tookEffect('renew', Math.round(days / 30));
  },
};

const cart: Feature = {
  traits: [],
  schema: () => `create table cart (id int primary key, items jsonb);
    insert into cart values (1, '{}');`,
  variables: { fruit: ['apple', 'pear'] },
  writes: {
    add: {
      json: { item: '{fruit}' },
      section: `const [{ items }] = await query('select items from cart');
        items[request.body.item] = (items[request.body.item] ?? 0) + 1;
        await query('update cart set items = $1', [items]);
        return [200, { added: request.body.item }];`,
    },
  },
  guards: {
    'one-statement': {
      sections: {
        add: `const raised = 'jsonb_build_object($1::text, coalesce((items ->> $1::text)::int, 0) + 1)';
          await query('update cart set items = items || ' + raised, [request.body.item]);
          return [200, { added: request.body.item }];`,
      },
    },
  },
  holds: async ({ number, tookEffect }) =>
    tookEffect('add', await number('select sum(value::int) from cart, jsonb_each_text(items)')),
};

const moveMoney = (ids: string) =>
  `for (const id of ${ids}) await query('update transfer set cents = cents + $2 where id = $1', [id, id === from ? -10 : 10]);`;

const transferSection = (steps: string) => `const from = Number(request.body.from);
  ${steps}
  return [200, { from }];`;

/** Accounts may be overdrawn, so that two relative updates need no lock. */
const transfer: Feature = {
  traits: ['two writes'],
  schema: () => `create table transfer (id int primary key, cents int);
    insert into transfer values (1, 100), (2, 100);`,
  variables: { payer: [1, 2] },
  writes: {
    send: {
      json: { from: '{payer}' },
      section:
        transferSection(`for (const { id, cents } of await query('select id, cents from transfer order by id')) {
          await query('update transfer set cents = $2 where id = $1', [id, cents + (id === from ? -10 : 10)]);
        }`),
    },
  },
  guards: {
    'ordered-updates': {
      sections: {
        send: transferSection(`await transaction(async (query) => {\n${moveMoney('[1, 2]')}\n});`),
      },
    },
    'payer-first': {
      sections: {
        send: transferSection(`await transaction(async (query) => {\n${moveMoney('[from, 3 - from]')}\n});`),
      },
      flaws: { always: 'opposite transfers deadlock, and one ends in a server error' },
    },
    'two-statements': {
      sections: { send: transferSection(moveMoney('[from, 3 - from]')) },
      flaws: { crashes: 'a crash after the debit loses the money' },
    },
  },
  async holds({ number, answers, unanswered }) {
    const expected = answers('send').reduce((cents, { from }) => cents + (from === 1 ? -10 : 10), 100);
    const first = await number('select cents from transfer where id = 1');
    const total = await number('select sum(cents) from transfer');
    return total === 200 && Math.abs(first - expected) <= 10 * unanswered('send');
  },
};

const createOrder = `const [order] = await query('insert into purchase (key) values ($1) returning id', [request.body.key]);`;

const claimKeyFirst = (status: number) => ({
  sections: {
    order: `const claimed = await query('insert into purchase_key values ($1) on conflict do nothing returning key', [request.body.key]);
      if (claimed.length === 0) {
        const [{ answer }] = await query('select answer from purchase_key where key = $1', [request.body.key]);
        if (!answer) throw new Conflict(${status}, { status: 'in progress' });
        return [200, answer];
      }
      ${createOrder}
      await query('update purchase_key set answer = $2 where key = $1', [request.body.key, order]);
      return [201, order];`,
  },
  onConflict: 'refuses' as const,
  flaws: { crashes: 'a crash leaves the key in progress for ever' },
});

/** An order with an idempotency key. Rivals insert the same key, which Postgres treats like an update of the same row. */
const purchase: Feature = {
  traits: ['two writes', 'one user', 'retried'],
  schema: (id) => `create table purchase (id ${id}, key text);
    create table purchase_key (key text primary key, answer jsonb);`,
  writes: {
    order: {
      json: { key: '{uuid}' },
      retries: 1,
      section: `const [earlier] = await query('select answer from purchase_key where key = $1', [request.body.key]);
        if (earlier) return [200, earlier.answer];
        ${createOrder}
        await query('insert into purchase_key values ($1, $2) on conflict do nothing', [request.body.key, order]);
        return [201, order];`,
    },
  },
  guards: { 'in-progress-202': claimKeyFirst(202), 'in-progress-409': claimKeyFirst(409) },
  async holds({ rows, answers }) {
    const orders = (await rows('select id from purchase')).map(({ id }) => id);
    const remembered = (await rows("select answer -> 'id' as id from purchase_key")).map(({ id }) => id);
    return (
      orders.length === remembered.length &&
      [...remembered, ...answers('order').map(({ id }) => id)].every((id) => orders.includes(id))
    );
  },
};

/** A list in which each entry names the one before. `link` is an expression for the name of a new entry. */
const chain = (name: string, link: string): Feature => ({
  traits: ['two writes'],
  schema: (id) => `create table ${name} (id ${id}, name text, parent text);
    create table ${name}_head (id int primary key, name text);
    insert into ${name}_head values (1, 'start');`,
  writes: {
    append: {
      section: `const [{ name: parent }] = await query('select name from ${name}_head');
        const name = ${link};
        await query('insert into ${name} (name, parent) values ($1, $2)', [name, parent]);
        await query('update ${name}_head set name = $1', [name]);
        return [201, { name }];`,
    },
  },
  async holds({ number, tookEffect }) {
    const entries = await number(`select count(*) from ${name}`);
    return (
      tookEffect('append', entries) &&
      (await number(`select count(distinct parent) from ${name}`)) === entries &&
      (await number(`select count(*) from ${name} where parent = (select name from ${name}_head)`)) === 0
    );
  },
});

export const updates: Record<string, Feature> = {
  likes,
  stamps,
  balance,
  shipment,
  subscription,
  cart,
  transfer,
  purchase,
  revision: chain('revision', 'randomUUID()'),
  ledger: chain('ledger', 'sha(parent + Date.now())'),
};
