/** Features whose work spans several transactions, and must be finished or undone after a crash. */
import type { EndState } from '../../../../end-states.ts';
import type { Feature, Guard, Row } from '../entries.ts';

/** Counts what an end state shows. A place is a table, or the route of the provider. */
function tallyOf({ told, effects }: EndState) {
  const at = (name: string) => effects.filter(({ place }) => place === name);
  return {
    successes: told.filter((answer) => answer !== 'no success').length,
    count: (place: string, wanted: Row = {}) =>
      at(place)
        .filter(({ fields }) => Object.entries(wanted).every(([name, value]) => fields[name] === value))
        .reduce((sum, { count }) => sum + count, 0),
    growth: (place: string, field: string) =>
      at(place).reduce((sum, { fields, count }) => sum + count * Number(fields[field] ?? 0), 0),
  };
}

/** Calls the provider for the row in the variable that has the name of the feature. */
const callWithKey = (name: string, action: string) =>
  `await callProvider('/${name}', { action: '${action}', reference: ${name}.id }, { 'idempotency-key': '${name}-${action}-' + ${name}.id });`;

const actionsFor = (calls: readonly Row[], id: unknown) =>
  calls.flatMap(({ reference, action }) => (reference === id ? action : [])).join(' ');

const atomically = (...steps: string[]) => `await transaction(async (query) => {\n${steps.join('\n')}\n});`;

const abandoned = `status = 'pending' and created_at < now() - interval '10 seconds'`;
const voidCharge = callWithKey('trip', 'void');
const releaseRoom = `await query('update trip_hotel set rooms = rooms + 1');`;
const markCancelled = `await query("update trip set status = 'cancelled' where id = $1", [trip.id]);`;

const sweeping = (...steps: string[]): Guard => ({
  sections: {
    worker: `await query("update trip set status = 'cancelling' where ${abandoned}");
      const [trip] = await query("select id, charged from trip where status = 'cancelling' order by id limit 1");
      if (!trip) return false;
      ${steps.join('\n')}
      return true;`,
  },
});

/**
 * The request takes a room, charges for it and confirms the trip. A sweeper undoes the trips that a crash has left. The provider voids
 * whatever has been charged under a reference, which may be nothing.
 */
const trip: Feature = {
  schema: (
    id,
  ) => `create table trip (id ${id}, status text default 'pending', charged boolean default false, created_at timestamptz default now());
    create table trip_hotel (id int primary key, rooms int);
    insert into trip_hotel values (1, 100000);`,
  writes: {
    book: {
      section: `const [trip] = await transaction(async (query) => {
          await query('update trip_hotel set rooms = rooms - 1');
          return query('insert into trip default values returning id');
        });
        ${callWithKey('trip', 'charge')}
        await query('update trip set charged = true where id = $1', [trip.id]);
        const [confirmed] = await query("update trip set status = 'confirmed' where id = $1 and status = 'pending' returning id", [trip.id]);
        return confirmed ? [201, confirmed] : [409, { error: 'expired' }];`,
    },
  },
  worker: { count: 1, crashes: true },
  backlog: `select count(*) from trip where status in ('pending', 'cancelling')`,
  guards: {
    'void-then-cancel': sweeping(voidCharge, atomically(releaseRoom, markCancelled)),
    'undo-under-lock': {
      sections: {
        worker: `return transaction(async (query) => {
          const [trip] = await query("select id from trip where ${abandoned} order by id limit 1 for update skip locked");
          if (!trip) return false;
          ${voidCharge}
          ${releaseRoom}
          ${markCancelled}
          return true;
        });`,
      },
    },
    'room-kept': {
      ...sweeping(voidCharge, markCancelled),
      flaws: { crashes: 'a cancelled trip keeps its room' },
    },
    'void-if-charged': {
      ...sweeping(`if (trip.charged) ${voidCharge}`, atomically(releaseRoom, markCancelled)),
      flaws: { crashes: 'a charge that was made but not yet recorded is never voided' },
    },
    // The hammer cannot show this flaw, since it only kills once in a round.
    'cancel-then-void': {
      ...sweeping(atomically(releaseRoom, markCancelled), voidCharge),
      flaws: { crashes: 'a second crash, of the sweeper, leaves a cancelled trip with its charge' },
    },
  },
  async holds({ rows, number, calls, tookEffect }) {
    const trips = await rows('select id, status from trip');
    const confirmed = trips.filter(({ status }) => status === 'confirmed').length;
    return (
      tookEffect('book', confirmed) &&
      (await number('select rooms from trip_hotel')) === 100_000 - confirmed &&
      trips.every(({ id, status }) =>
        (status === 'confirmed' ? ['charge'] : ['', 'void', 'charge void']).includes(actionsFor(calls, id)),
      )
    );
  },
  accepts(state) {
    const { successes, count, growth } = tallyOf(state);
    const confirmed = count('db/trip', { status: 'confirmed' });
    const cancelled = count('db/trip', { status: 'cancelled' });
    const charges = count('provider POST /trip', { action: 'charge' });
    const voids = count('provider POST /trip', { action: 'void' });
    return (
      count('db/trip') === confirmed + cancelled &&
      successes <= confirmed &&
      growth('db/trip_hotel', 'rooms') === -confirmed &&
      charges >= confirmed &&
      charges <= confirmed + voids &&
      voids <= cancelled
    );
  },
};

const advanceTo = (status: string) =>
  `await query("update rental set status = '${status}' where id = $1", [rental.id]);`;
const chargeRental = callWithKey('rental', 'charge');
const dueRental = `select id from rental where status <> 'delivered' and (leased_until is null or leased_until < now()) order by id limit 1 for update skip locked`;

/** There is only one worker, so a lease that runs out too early does no harm. */
const leasing = (...payment: string[]): Guard => ({
  sections: {
    worker: `const due = "${dueRental}";
      const [rental] = await query("update rental set leased_until = now() + interval '3 seconds', attempts = attempts + 1 where id = (" + due + ') returning id, status');
      if (!rental) return false;
      if (rental.status === 'ordered') {
        ${payment.join('\n')}
      }
      ${callWithKey('rental', 'deliver')}
      ${advanceTo('delivered')}
      return true;`,
  },
});

/** A worker leases an order, charges for it and has it delivered. After a crash, it goes on from the last step that it has recorded. */
const rental: Feature = {
  schema: (id) =>
    `create table rental (id ${id}, status text default 'ordered', attempts int default 0, leased_until timestamptz);`,
  writes: {
    order: {
      startsJob: true,
      section: `return [202, (await query('insert into rental default values returning id'))[0]];`,
    },
  },
  worker: { count: 1, crashes: true },
  backlog: `select count(*) from rental where status <> 'delivered'`,
  guards: {
    'key-per-step': leasing(chargeRental, advanceTo('paid')),
    'key-per-attempt': {
      ...leasing(
        `await callProvider('/rental', { action: 'charge', reference: rental.id }, { 'idempotency-key': randomUUID() });`,
        advanceTo('paid'),
      ),
      flaws: { crashes: 'the next attempt charges again under a new key' },
    },
    'advance-then-charge': {
      ...leasing(advanceTo('paid'), chargeRental),
      flaws: { crashes: 'the next attempt delivers an order that was never charged' },
    },
  },
  async holds({ rows, calls, tookEffect }) {
    const rentals = await rows('select id from rental');
    return (
      tookEffect('order', rentals.length) &&
      rentals.every(({ id }) => actionsFor(calls, id) === 'charge deliver')
    );
  },
  accepts(state) {
    const { successes, count } = tallyOf(state);
    const orders = count('db/rental');
    return (
      successes <= orders &&
      count('db/rental', { status: 'delivered' }) === orders &&
      ['charge', 'deliver'].every((action) => count('provider POST /rental', { action }) === orders)
    );
  },
};

const noteInInbox = `const [isNew] = await query('insert into payout_inbox values ($1) on conflict do nothing returning event', [event.id]);
  if (!isNew) return;`;
const markReturned = `await query("update payout set status = 'returned' where id = $1", [event.payout]);`;
const refundWallet = `await query('update payout_wallet set cents = cents + 30');`;

/** The relay delivers each event at least once. The guards differ in how the wallet handles a payout that has bounced. */
const relaying = (...onBounce: string[]): Guard => ({
  sections: {
    worker: `const handlers = {
        async requested(event) {
          ${atomically(
            noteInInbox,
            `const [account] = await query('update payout_account set cents = cents + 30 where name = $1 and is_open returning name', [event.payee]);`,
            `await query('insert into payout_event (type, payout) values ($1, $2)', [account ? 'credited' : 'bounced', event.payout]);`,
          )}
        },
        async credited(event) {
          await query("update payout set status = 'paid' where id = $1", [event.payout]);
        },
        async bounced(event) {
          ${onBounce.join('\n')}
        },
      };
      const [event] = await query('select * from payout_event where not delivered order by id limit 1');
      if (!event) return false;
      await handlers[event.type](event);
      await query('update payout_event set delivered = true where id = $1', [event.id]);
      return true;`,
  },
});

/** A wallet, which may be overdrawn, and a bank only exchange events. A payout to a closed account bounces, and is refunded. */
const payout: Feature = {
  schema: (id) => `create table payout (id ${id}, status text default 'pending');
    create table payout_wallet (id int primary key, cents int);
    insert into payout_wallet values (1, 0);
    create table payout_account (name text primary key, is_open boolean, cents int);
    insert into payout_account values ('ann', true, 0), ('bob', false, 0);
    create table payout_event (id serial primary key, type text, payout text, payee text, delivered boolean default false);
    create table payout_inbox (event int primary key);`,
  variables: { payee: ['ann', 'bob'] },
  writes: {
    send: {
      startsJob: true,
      json: { payee: '{payee}' },
      section: `return transaction(async (query) => {
        await query('update payout_wallet set cents = cents - 30');
        const [payout] = await query('insert into payout default values returning id');
        await query("insert into payout_event (type, payout, payee) values ('requested', $1, $2)", [payout.id, request.body.payee]);
        return [202, payout];
      });`,
    },
  },
  worker: { count: 1, crashes: true },
  backlog: 'select count(*) from payout_event where not delivered',
  guards: {
    'inbox-with-refund': relaying(atomically(noteInInbox, markReturned, refundWallet)),
    'refund-if-pending': relaying(
      atomically(
        `const [returned] = await query("update payout set status = 'returned' where id = $1 and status = 'pending' returning id", [event.payout]);`,
        `if (returned) ${refundWallet}`,
      ),
    ),
    'refund-each-time': {
      ...relaying(atomically(markReturned, refundWallet)),
      flaws: { crashes: 'an event that is delivered again is refunded again' },
    },
    'inbox-before-refund': {
      ...relaying(noteInInbox, atomically(markReturned, refundWallet)),
      flaws: { crashes: 'a crash after the note in the inbox loses the refund' },
    },
  },
  async holds({ number, tookEffect }) {
    const paid = await number("select count(*) from payout where status = 'paid'");
    return (
      tookEffect('send', await number('select count(*) from payout')) &&
      (await number("select count(*) from payout where status = 'pending'")) === 0 &&
      (await number('select cents from payout_wallet')) === -30 * paid &&
      (await number('select sum(cents) from payout_account')) === 30 * paid
    );
  },
  accepts(state) {
    const { successes, count, growth } = tallyOf(state);
    const paid = count('db/payout', { status: 'paid' });
    return (
      successes <= count('db/payout') &&
      count('db/payout') === paid + count('db/payout', { status: 'returned' }) &&
      growth('db/payout_wallet', 'cents') === -30 * paid &&
      growth('db/payout_account', 'cents') === 30 * paid
    );
  },
};

export const sagas = { trip, rental, payout };
