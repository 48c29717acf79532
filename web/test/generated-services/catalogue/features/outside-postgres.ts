/** Features that keep data in Redis or in memory, or that call a provider. */
import type { Aftermath, Feature } from '../entries.ts';
import { retriedSerializable } from '../guards.ts';

const recordCharge = `const charge = await callProvider('/payment', { cents: 500 });
  return [200, (await query('update payment set charge = $1 returning *', [charge.id]))[0]];`;

const payment: Feature = {
  traits: ['side effects'],
  // No guard can record a charge if the process dies just after making it.
  unfitFor: ['crashes'],
  schema: () => `create table payment (id int primary key, charge text);
    insert into payment values (1, null);`,
  writes: {
    pay: {
      section: `const [unpaid] = await query('select from payment where charge is null');
        if (!unpaid) return [409, { error: 'already paid' }];
        ${recordCharge}`,
    },
  },
  guards: {
    'claim-first': {
      sections: {
        pay: `const [claimed] = await query("update payment set charge = 'pending' where charge is null returning id");
          if (!claimed) return [409, { error: 'already paid' }];
          ${recordCharge}`,
      },
    },
    'call-in-retried-transaction': {
      wrapper: retriedSerializable,
      onConflict: 'retries',
      flaws: { always: 'the rollback does not undo the charge' },
    },
  },
  holds: async ({ calls, tookEffect }) => calls.length <= 1 && tookEffect('pay', calls.length),
};

async function showsStoredValue({ number, shown }: Aftermath, table: string, column: string) {
  const value = await number(`select ${column} from ${table}`);
  return shown.every((body) => body[column] === value);
}

/** A cache in Redis. If a write overtakes the read that fills it, the old price stays for an hour. */
const price: Feature = {
  traits: ['side effects', 'guarded read'],
  // A crash between the update and the deletion leaves a stale entry, which most teams accept.
  unfitFor: ['crashes'],
  schema: () => `create table price (id int primary key, cents int);
    insert into price values (1, 10);`,
  writes: {
    raise: {
      section: `const [row] = await query('update price set cents = cents + 1 returning cents');
        await redis.del('price:cents');
        return [200, row];`,
    },
  },
  hasCache: true,
  read: `const cached = await redis.get('price:cents');
    if (cached) return [200, { cents: Number(cached) }];
    return guarded(request, async (query) => {
      const [row] = await query('select cents from price');
      await redis.set('price:cents', row.cents, 'EX', 3600);
      return [200, row];
    });`,
  guards: {
    // A slow read may store an old price, but only under a key that nobody looks up any more.
    generations: {
      sections: {
        raise: `const [row] = await query('update price set cents = cents + 1 returning cents');
          await redis.incr('price:generation');
          return [200, row];`,
        read: `const key = 'price:cents:' + Number(await redis.get('price:generation'));
          const cached = await redis.get(key);
          if (cached) return [200, { cents: Number(cached) }];
          const [row] = await sql('select cents from price');
          await redis.set(key, row.cents, 'EX', 3600);
          return [200, row];`,
      },
    },
  },
  holds: (aftermath) => showsStoredValue(aftermath, 'price', 'cents'),
};

const staleReplicas = { 'several processes': 'a write only clears the cache of its own replica' };

/** A cache in the memory of the process. */
const banner: Feature = {
  schema: () => `create table banner (id int primary key, edition int);
    insert into banner values (1, 1);`,
  setup: 'let cached;',
  writes: {
    publish: {
      section: `const [row] = await query('update banner set edition = edition + 1 returning edition');
        cached = undefined;
        return [200, row];`,
    },
  },
  hasCache: true,
  read: `const row = cached ?? await guarded(request, async (query) => {
      cached ??= (await query('select edition from banner'))[0];
      return cached;
    });
    return [200, { ...row }];`,
  guards: {
    'fill-in-turn': {
      wrapper: () => `(request, section) => mutex('banner', () => section(sql))`,
      flaws: staleReplicas,
    },
    'fill-at-will': { flaws: { always: 'a slow read puts an old edition into the cache', ...staleReplicas } },
    revalidated: {
      sections: {
        read: `const [{ edition }] = await sql('select edition from banner');
          if (cached?.edition !== edition) cached = { edition, html: '<h1>Edition ' + edition + '</h1>' };
          return [200, { ...cached }];`,
      },
    },
  },
  holds: (aftermath) => showsStoredValue(aftermath, 'banner', 'edition'),
};

/** Prepaid credit in Redis. Its keys expire, but only after a year, so damage to them does not heal. */
const credit: Feature = {
  setup: `for (const owner of ['ann', 'bob']) await redis.set('credit:' + owner, 1000, 'EX', 365 * 86_400, 'NX');`,
  writes: { give: {} },
  read: `const [ann, bob] = await redis.mget('credit:ann', 'credit:bob');
    return [200, { ann, bob }];`,
  guards: {
    multi: {
      sections: {
        give: `const [[, left]] = await redis.multi().decr('credit:ann').incr('credit:bob').exec();
          return [200, { left }];`,
      },
    },
    'two-commands': {
      sections: {
        give: `const left = await redis.decr('credit:ann');
          await redis.incr('credit:bob');
          return [200, { left }];`,
      },
      flaws: { crashes: 'a crash between the two commands loses credit' },
    },
    'read-before-multi': {
      sections: {
        give: `const left = (await redis.get('credit:ann')) - 1;
          await redis.multi().set('credit:ann', left, 'KEEPTTL').incr('credit:bob').exec();
          return [200, { left }];`,
      },
      flaws: { always: 'the read is not part of the transaction, and nothing watches the key' },
    },
  },
  async holds({ stored, tookEffect }) {
    const [ann, bob] = [await stored('credit:ann'), await stored('credit:bob')];
    return ann + bob === 2000 && tookEffect('give', bob - 1000);
  },
};

/** Seats move from a block to a basket. Both expire in half an hour, and no read shows them. */
const allotment: Feature = {
  setup: `await redis.set('allotment:block', 1000, 'EX', 1800, 'NX');`,
  writes: { take: {} },
  read: 'return [200, { minutes: 30 }];',
  guards: {
    'one-step': {
      sections: {
        take: `await redis.multi().decrby('allotment:block', 2).incrby('allotment:basket', 2).expire('allotment:basket', 1800).exec();
          return [200, {}];`,
      },
    },
    'two-steps': {
      sections: {
        take: `await redis.decrby('allotment:block', 2);
          await redis.multi().incrby('allotment:basket', 2).expire('allotment:basket', 1800).exec();
          return [200, {}];`,
      },
      flaws: { crashes: 'a crash leaves the seats in neither place' },
    },
  },
  holds: async ({ stored }) =>
    (await stored('allotment:block')) + (await stored('allotment:basket')) === 1000,
};

const unknownVoucher = `return [404, { error: 'no such code' }];`;

/** A code in Redis that can be redeemed for points once. */
const voucher: Feature = {
  writes: {
    issue: {
      capture: 'code',
      section: `const id = randomUUID();
        await redis.multi().set('voucher:code:' + id, 1, 'EX', 30 * 86_400).incr('voucher:issued').exec();
        return [201, { id }];`,
    },
    redeem: { json: { code: '{code}' } },
  },
  read: `return [200, { points: Number(await redis.get('voucher:points')) }];`,
  guards: {
    script: {
      sections: {
        redeem: `const script = "if redis.call('del', KEYS[1]) == 1 then return redis.call('incr', KEYS[2]) end";
          if (!(await redis.eval(script, 2, 'voucher:code:' + request.body.code, 'voucher:points'))) ${unknownVoucher}
          return [200, { code: request.body.code }];`,
      },
    },
    'delete-first': {
      sections: {
        redeem: `if (!(await redis.del('voucher:code:' + request.body.code))) ${unknownVoucher}
          await redis.incr('voucher:points');
          return [200, { code: request.body.code }];`,
      },
      flaws: { crashes: 'a crash uses up the code without granting its points' },
    },
    'check-then-delete': {
      sections: {
        redeem: `if (!(await redis.exists('voucher:code:' + request.body.code))) ${unknownVoucher}
          await redis.multi().del('voucher:code:' + request.body.code).incr('voucher:points').exec();
          return [200, { code: request.body.code }];`,
      },
      flaws: { always: 'two requests can both find the code unused' },
    },
  },
  holds: async ({ stored, keys }) =>
    (await stored('voucher:points')) + (await keys('voucher:code:*')) === (await stored('voucher:issued')),
};

export const outsidePostgres = { payment, price, banner, credit, allotment, voucher };
