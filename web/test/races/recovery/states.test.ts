/** What an end state leaves out, how it is judged, and what it is called, on plain data. */

import { describe, expect, test } from 'vitest';
import type { Machines } from '../../../../sim/engine/scenario/machines/spec.ts';
import type { Change } from '../../../../sim/engine/world/programs/store.ts';
import { type EndState, type StepFault, stepFaultText } from '../../../end-states.ts';
import type { Call } from '../../../races/observation.ts';
import { addedSteps, faultsFor, likeliestFirst } from '../../../races/recovery/choices.ts';
import { withUsualCounters } from '../../../races/recovery/counters.ts';
import { effectKeyOf } from '../../../races/recovery/effects.ts';
import { causeOf, endStateOf, headlineOf } from '../../../races/recovery/findings.ts';
import { idleSystemOf, leaseUsOn, librariesIn } from '../../../races/recovery/idle.ts';
import { Lens } from '../../../races/recovery/lens.ts';
import type { WorkStep } from '../../../races/recovery/steps.ts';
import { stepNameOf, stepOf } from '../../../races/recovery/steps.ts';
import { judgeState } from '../../../races/recovery/verdicts.ts';
import type { WorkSoFar } from '../../../races/recovery/work.ts';
import { Routine } from '../../../races/survey/routine.ts';
import { gridOf } from '../../../reports/end-states.ts';
import { access } from '../observations.ts';

const row = (table: string, id: number, fields: object): Change => ({
  store: 'postgres',
  place: `db/${table}`,
  key: { id },
  after: { id, ...fields },
});
const order = (id: number, status: string, more = {}) => row('orders', id, { status, ...more });
const charge = (id: number, of: number, amount = 10) => row('charges', id, { order_id: of, amount });
const stock = (units: number, version: number): Change => ({
  ...row('stock', 1, { units, version }),
  before: { id: 1, units: 9, version: 0 },
});
const key = (name: string, value: unknown, lifetimeMs?: number): Change => ({
  store: 'redis',
  place: `cache/${name}`,
  after: { value },
  lifetimeMs,
});
const call = (method: string, path: string): Change => ({
  store: 'call',
  place: 'bank',
  after: { method, path, body: {} },
});

function stepOn({ store, place }: Change, summary = 'write', caller?: 'package' | 'user'): WorkStep {
  const callers =
    caller && (() => [{ file: 'queue.js', line: 1, ...(caller === 'package' && { quoted: [] }) }]);
  const remote = { server: 'db', summary, changed: [place], callers };
  const access = {
    store,
    reads: [],
    writes: [place],
    task: { name: 'background' },
    host: 'api',
    atUs: 0,
    remote,
  };
  return stepOf(access, { caller: 'api', callee: 'db', step: `${summary} ${caller}` });
}

/** @param answer the body of a success, or else `undefined` */
function workOf(changes: Change[], answer: object | undefined): WorkSoFar {
  const operation = {
    f: 'order',
    returnUs: 1,
    type: answer ? 'ok' : 'info',
    output: answer,
    ...(answer && { answer: { kind: 'success', label: '200' } }),
  };
  const steps = [1, 2, 3].flatMap(() => changes.map((change) => stepOn(change)));
  return { calls: [{ operation } as Call], changes, probes: [], injections: [], recurring: [], steps };
}

interface Case {
  /** What the work leaves without a fault, given the first id of each sequence. */
  readonly usual?: (id: number) => Change[];
  readonly polls?: WorkStep[];
  readonly ambient?: Change[];
  readonly answer?: object | 'none';
  readonly isSynchronous?: boolean;
  readonly hasReacted?: boolean;
}

const paid = (id: number) => [order(id, 'paid'), charge(id, id)];

const lensFor = (usual: WorkSoFar, { polls = [], ambient = [] }: Case) =>
  new Lens({
    idle: idleSystemOf({ steps: polls, changes: ambient }),
    usual,
    ...{ reads: [], ignore: [], others: { read: [], routine: new Routine() } },
    entries: new Map([
      ['worker1', 'worker'],
      ['worker2', 'worker'],
    ]),
  });

function judge(
  changes: Change[],
  {
    usual = paid,
    polls,
    ambient,
    answer = { ok: true },
    isSynchronous = false,
    hasReacted = false,
  }: Case = {},
) {
  const [first, second] = [1, 1001].map((id) => workOf(usual(id), { ok: true })) as [WorkSoFar, WorkSoFar];
  const lens = lensFor(first, { polls, ambient });
  lens.masks.learn(lens.valuesIn(first), lens.valuesIn(second));
  const [complete, state] = [
    lens.stateOf(first),
    lens.stateOf(workOf(changes, answer === 'none' ? undefined : answer)),
  ];
  const stages = [...complete.effects, ...lens.stateOf(workOf([order(1, 'pending')], undefined)).effects].map(
    effectKeyOf,
  );
  const judged = judgeState(
    state,
    {
      complete: [complete],
      nothing: [],
      isSynchronous,
      isOnTheWay: (effect) => stages.includes(effectKeyOf(effect)),
    },
    hasReacted,
  );
  const cause = causeOf({
    ...judged,
    state,
    usual: complete,
    route: { name: 'POST /orders' },
    recurring: [],
  });
  return {
    verdict: judged.verdict,
    name: cause?.name,
    identity: cause?.identity,
    omitted: lens.omissions.map(({ reason }) => reason),
  };
}

const paidUntil = (day: string): Change => ({
  ...row('users', 1, { until: `2026-03-${day}T00:00:00Z` }),
  before: { id: 1, until: '2026-03-01T00:00:00Z' },
});
const twoOrders = (id: number) => [...paid(id), ...paid(id + 1)];

test.each<[string, Change[], Case, string]>([
  ['the usual rows with other ids', paid(7), {}, 'complete'],
  ['the usual rows without an answer', paid(7), { answer: 'none' }, 'complete'],
  ['no change and no answer', [], { answer: 'none' }, 'undone'],
  ['no change after a success', [], {}, 'lost'],
  ['no change after a 200 that says so', [], { answer: { ok: false } }, 'open'],
  ['a pending order after a success', [order(7, 'pending')], {}, 'lost'],
  ['a pending order without an answer', [order(7, 'pending')], { answer: 'none' }, 'partial'],
  [
    'a pending order whose charge was taken back',
    [order(7, 'pending')],
    { answer: 'none', hasReacted: true },
    'open',
  ],
  ['an order that was accepted and then cancelled', [order(7, 'cancelled')], {}, 'open'],
  [
    'an order that was confirmed and then cancelled',
    [order(7, 'cancelled')],
    { isSynchronous: true },
    'lost',
  ],
  ['a second charge', [...paid(7), charge(8, 7)], {}, 'repeated'],
  ['one refund', [order(7, 'cancelled'), call('POST', '/refunds')], {}, 'open'],
  [
    'two refunds',
    [order(7, 'cancelled'), call('POST', '/refunds'), call('POST', '/refunds')],
    {},
    'repeated',
  ],
  ['stock that was taken twice', [stock(7, 2)], { usual: () => [stock(8, 1)] }, 'repeated'],
  ['stock that was taken and put back', [stock(9, 2)], { usual: () => [stock(8, 1)] }, 'open'],
  [
    'a subscription that was extended twice',
    [paidUntil('21')],
    { usual: () => [paidUntil('11')] },
    'repeated',
  ],
  [
    'a call with another query',
    [call('POST', '/pay?do=void')],
    { usual: () => [call('POST', '/pay?do=capture')] },
    'open',
  ],
  ['two orders with a charge each', twoOrders(7), { usual: twoOrders }, 'complete'],
  [
    'two orders of which one has both charges',
    [...paid(7), order(8, 'paid'), charge(8, 7)],
    { usual: twoOrders },
    'repeated',
  ],
])('%s', (_, changes, given, verdict) => {
  expect(judge(changes, given).verdict).toBe(verdict);
});

test('a success with the effects of the usual refusal does not pass', () => {
  const refused = { told: ['no success'], effects: [] };
  const references = {
    complete: [refused],
    nothing: [],
    isSynchronous: true,
    isOnTheWay: () => true,
  } as const;
  expect(
    [refused, { ...refused, told: ['201'] }].map((state) => judgeState(state, references, false).verdict),
  ).toEqual(['complete', 'open']);
});

describe('an end state leaves out', () => {
  const besides =
    (...more: Change[]) =>
    (id: number) => [...paid(id), ...more];
  const job = (fields = {}) => row('jobs', 1, { attempts: 1, error: null, refunded: 0, ...fields });
  const jobs = { usual: besides(job()), polls: [stepOn(job(), 'poll', 'user')] };
  const stream = (...ids: string[]) =>
    key(
      'events',
      ids.map((id) => ({ id, fields: { type: 'paid' } })),
    );
  const polledBy = (caller: 'package' | 'user') => ({
    polls: [stepOn(key('q:mail:wait', ''), 'poll', caller)],
  });
  const inSchema = (table: string, schema: string) => ({ ...row(table, 1, {}), schema });
  const flows = {
    usual: besides(inSchema('runs', 'flow')),
    polls: [stepOn(row('runs', 1, {}), 'poll', 'package')],
  };
  const calling = (method: string): [Change[], Case] => [
    [call(method, '/a'), call(method, '/a')],
    { usual: besides(call(method, '/a')) },
  ];
  const ticking = { ambient: [row('log', 1, { event: 'tick' })] };
  const stamp = (at: string | null, by: string) => row('log', 1, { at, by });
  const stamped = { usual: besides(stamp('2026-01-01T00:00:01Z', 'worker1')) };

  test.each<[string, string, [Change[], Case], [Change[], Case]]>([
    [
      'times and the names of replicas, but not whether they are set',
      'varying',
      [[stamp('2026-01-02T07:00:00Z', 'worker2')], stamped],
      [[stamp(null, 'worker1')], stamped],
    ],
    [
      'the keys of a package, but not those that the user polls',
      'library',
      [[key('q:mail:failed', 'x')], polledBy('package')],
      [[key('q:mail:failed', 'x')], polledBy('user')],
    ],
    [
      'the schema of a package, but no other',
      'library',
      [[inSchema('steps', 'flow')], flows],
      [[inSchema('steps', 'shop')], flows],
    ],
    [
      'a key that expires in a minute, but not in a day',
      'expiring',
      [[key('lock', 'x', 60_000)], {}],
      [[key('lock', 'x', 86_400_000)], {}],
    ],
    [
      'the attempts of a job, but not an amount',
      'attempts',
      [[job({ attempts: 2, error: 'fetch failed' })], jobs],
      [[job({ refunded: 10 })], jobs],
    ],
    [
      'a count in a polled table, but not in another',
      'attempts',
      [[job({ attempts: 2 })], jobs],
      [[job({ attempts: 2 })], { ...jobs, polls: [] }],
    ],
    ['a second PUT, but not a second POST', 'copies', calling('PUT'), calling('POST')],
    [
      'a second message in a queue, but not in another stream',
      'copies',
      [[stream('1-0', '2-0')], { usual: besides(stream('1-0')), polls: [stepOn(stream(), 'poll', 'user')] }],
      [[stream('1-0', '2-0')], { usual: besides(stream('1-0')) }],
    ],
    [
      'the rows that the idle system adds, but no others',
      'ambient',
      [[row('log', 5, { event: 'tick' })], ticking],
      [[row('log', 5, { event: 'refund' })], ticking],
    ],
  ])('%s', (_, reason, ...cases) => {
    const [harmless, telling] = cases.map(([more, given]) => judge([...paid(7), ...more], given));
    expect(harmless).toMatchObject({ verdict: 'complete', omitted: expect.arrayContaining([reason]) });
    expect(telling!.verdict).not.toBe('complete');
  });

  test('the state of a job in a library, unless the job does nothing else', () => {
    const polls = [stepOn(job(), 'poll', 'package')];
    const [done, stuck] = [job({ state: 'completed' }), job({ state: 'active' })];
    expect(judge([...paid(7), stuck], { usual: besides(done), polls }).verdict).toBe('complete');
    expect(judge([stuck], { usual: () => [done], polls }).verdict).not.toBe('complete');
  });
});

describe('the identity of an end state', () => {
  const refunded = judge([order(7, 'cancelled'), charge(7, 7, 0)]).identity;

  test('says how it differs from the usual one', () => {
    expect(refunded!.details).toEqual([
      'the client gets success',
      'db/charges has amount 0',
      'db/orders has status cancelled',
    ]);
  });

  test('survives other ids, and unrelated columns and tables', () => {
    const more = { currency: 'EUR', at: '2026-01-01T00:00:01Z' };
    const usual = (id: number) => [order(id, 'paid', more), charge(id, id), row('audit', id, {})];
    expect(
      judge([order(9, 'cancelled', more), charge(4, 9, 0), row('audit', 3, {})], { usual }).identity,
    ).toEqual(refunded);
  });

  test('tells which of the ids of an order a refund names', () => {
    const [payment, cart] = ['a', 'b'].map((digit) => `${digit.repeat(8)}-0000-4000-8000-000000000000`);
    const usual = (id: number) => [order(id, 'paid', { payment, cart })];
    const refunding = (id?: string) =>
      Object.values(
        judge([order(7, 'cancelled', { payment, cart }), call('POST', `/refunds/${id}`)], { usual }).identity!
          .values!,
      );
    expect([payment, cart, '17'].flatMap(refunding)).toEqual(['<orders.payment>', '<orders.cart>', '#']);
  });

  test('tells a call with the id of the order from one with another id', () => {
    const [payment, other] = ['a', 'b'].map((digit) => `${digit.repeat(8)}-0000-4000-8000-000000000000`);
    const charging = (...ids: unknown[]) => [
      order(1, 'paid', { payment }),
      ...ids.map((id) => call('POST', `/${id}`)),
    ];
    const verdictOf = (ids: unknown[]) => judge(charging(...ids), { usual: () => charging(payment) }).verdict;
    expect([[payment], [other], [other, payment]].map(verdictOf)).toEqual(['complete', 'open', 'repeated']);
  });

  test('tells a refund for the order from one for another id, beside the usual charge', () => {
    const [payment, other] = ['a', 'b'].map((digit) => `${digit.repeat(8)}-0000-4000-8000-000000000000`);
    const entry = (kind: string, of: unknown) =>
      ({ store: 'postgres', place: 'db/ledger', after: { kind, of } }) as const;
    const usual = () => [order(1, 'paid', { payment }), entry('charge', payment)];
    const shownFor = (of: unknown) =>
      judge([...usual(), entry('refund', of)], { usual }).identity!.values!['db/ledger.of'];
    expect([payment, other].map(shownFor)).toEqual(['#', '<another id>']);
  });

  test('tells whether a PUT or its DELETE has arrived last', () => {
    const detailsOf = (...methods: string[]) =>
      judge(
        methods.map((method) => call(method, '/seat')),
        { usual: () => [call('PUT', '/seat')] },
      ).identity!.details;
    expect(detailsOf('PUT', 'DELETE', 'PUT', 'DELETE')).toEqual(detailsOf('PUT', 'DELETE'));
    expect(detailsOf('PUT', 'DELETE', 'PUT')).toContain('bank PUT /seat has arrival order last');
  });

  test('tells which of two orders has kept its charge', () => {
    const charging = (of: number, status: string[]) =>
      judge([order(7, status[0]!), order(8, status[1]!), charge(1, of)]).identity;
    expect(charging(7, ['paid', 'cancelled'])).toEqual(charging(8, ['cancelled', 'paid']));
    expect(charging(7, ['paid', 'cancelled'])).not.toEqual(charging(8, ['paid', 'cancelled']));
  });
});

test.each([
  ['PUT /v1/charges/17?at=5', 'PUT /v1/charges/#'],
  ['update "orders"\n  set n = $1 /* trace 7 */ where id = 7', 'update orders set n = ? where id = #'],
  ['EVAL bull:mail:9f3a (+8)', 'EVAL bull:mail:# (+8)'],
  ['mail to ann@example.com: Welcome', 'mail'],
])('the name of the step %j has no values', (summary, name) => {
  expect(stepNameOf(summary)).toBe(name);
});

test("a key that the user's code writes is no library's, even if it has the same prefix", () => {
  const idle = idleSystemOf({ steps: [stepOn(key('shop:jobs', ''), 'poll', 'package')], changes: [] });
  const [balance, failed] = [key('shop:balance', 5), key('shop:failed', 1)];
  const libraryOf = librariesIn(idle, {
    ...workOf([balance], {}),
    steps: [stepOn(balance, 'write', 'user')],
  });
  expect([balance, failed].map(libraryOf)).toEqual([undefined, 'cache/shop:*']);
});

test.each<[string, boolean, string, Change]>([
  ['a version that a trigger has raised again', true, 'update stock set units = 8', stock(8, 2)],
  ['a number that the statement raises', false, 'update stock set version = version + 1', stock(8, 2)],
  ['a number that has grown by more than one', false, 'update stock set units = 8', stock(8, 3)],
  ['a version beside another difference', false, 'update stock set units = units - 1', stock(7, 2)],
])('after a repeated update, %s is left out: %s', (_, isLeftOut, statement, change) => {
  const after = (updates: number, left: Change) => ({
    ...workOf([left], { ok: true }),
    steps: Array.from({ length: updates }, () => stepOn(left, statement)),
  });
  const lens = lensFor(after(1, stock(8, 1)), {});
  const { fields } = lens.stateOf(after(2, change)).effects[0]!;
  expect(fields.find(({ name }) => name === 'version')!.value === 1).toBe(isLeftOut);
  expect(lens.omissions.length > 0).toBe(isLeftOut);
});

test.each([
  ['a stored function', 'db/*', 'select count_sale()', true],
  [
    'the trigger of another table, beside an update of no rows',
    'db/sales',
    'update sales set paid = true',
    false,
  ],
])('a number is no version if it was raised again by %s', (_, place, statement, isUpdated) => {
  const after = (times: number) => {
    const left = stock(8, times);
    const update = stepOn(left, 'update stock set units = 8');
    if (!isUpdated) Object.assign(update.access!.remote!, { changed: [] });
    const steps = [update, stepOn({ ...left, place }, statement)];
    return { ...workOf([left], { ok: true }), steps: Array.from({ length: times }, () => steps).flat() };
  };
  const { fields } = lensFor(after(1), {}).stateOf(after(2)).effects[0]!;
  expect(fields.find(({ name }) => name === 'version')!.value).toBe(2);
});

test('the versions of a row that a trigger records are left out, but not the other rows that one adds', () => {
  const placesWith = (added: Change, steps: WorkStep[] = []) => {
    const work = workOf([order(1, 'paid')], {});
    const triggered = { ...work, changes: [...work.changes, added], steps: [...work.steps, ...steps] };
    return lensFor(triggered, {})
      .stateOf(triggered)
      .effects.map(({ place }) => place);
  };
  const version = row('history', 1, { became: { id: 1, status: 'paid' } });
  expect(placesWith(version)).toEqual(['db/orders']);
  expect(placesWith(version, [stepOn(version)])).toEqual(['db/orders', 'db/history']);
  expect(placesWith(charge(1, 1))).toEqual(['db/orders', 'db/charges']);
});

test('a recovery is broken at each status that it writes with the usual statement', () => {
  const setting = (status: string) => stepOn(order(1, status));
  const recovery = [setting('cancelling'), setting('cancelled'), stepOn(charge(1, 1, 0), 'refund')];
  expect(addedSteps(recovery, [setting('paid')], recovery)).toEqual(recovery);
});

test('a job that the request usually leaves waiting in a library is missed', () => {
  const delayed = key('q:delayed', 'x');
  const queuing = stepOn(delayed, 'add');
  const [before, after] = [workOf(paid(1), {}), workOf([...paid(1), delayed], {})];
  const usual = {
    ...after,
    steps: [{ ...queuing, access: { ...queuing.access!, task: { name: 'POST /', operation: 'c1.1' } } }],
  };
  const lens = lensFor(usual, { polls: [stepOn(delayed, 'poll', 'package')] });
  expect([before, usual].map((work) => lens.unqueuedIn(work).map(({ place }) => place))).toEqual([
    ['cache/q:*'],
    [],
  ]);
});

test('a poll that spells out a lease prolongs the wait, unless it is about another table or a much longer time', () => {
  const leaseOf = (interval: string, place: string) =>
    leaseUsOn(
      [place],
      idleSystemOf({
        steps: [stepOn(row('jobs', 1, {}), `locked_at < now() - interval '${interval}'`)],
        changes: [],
      }),
    );
  expect([
    leaseOf('4 hours', 'db/jobs'),
    leaseOf('4 hours', 'db/orders'),
    leaseOf('48 hours', 'db/jobs'),
  ]).toEqual([4 * 3.6e9, 0, 0]);
});

test('a service that answers before it writes crashes in between', () => {
  const plain = stepOn(charge(1, 1));
  const write = { ...plain, host: 'bank', access: { ...plain.access!, task: { name: 'POST /refunds/7' } } };
  const answer = {
    ...stepOn(call('POST', '/refunds/7')),
    server: 'bank',
    step: stepNameOf('POST /refunds/7'),
  };
  const crashesFirst = (steps: WorkStep[]) =>
    faultsFor(steps, steps, { allowed: () => ['kill'], machines: {} }).some(
      ({ by, when, step }) => by === 'caller-crash' && when === 'before' && step === write.step,
    );
  expect([crashesFirst([answer, write]), crashesFirst([write, answer])]).toEqual([true, false]);
});

test('the table shows all values of an extra row, even those that the usual row has, too', () => {
  const stateWith = (...kinds: string[]): EndState => ({
    told: ['success'],
    verdict: 'open',
    faults: [],
    effects: kinds.map((kind) => ({
      place: 'db/ledger',
      noun: 'row',
      change: 'added',
      count: 1,
      fields: { kind, amount: '-40' },
    })),
  });
  const { rows } = gridOf([stateWith('charge'), stateWith('charge', 'refund')]);
  expect(rows[1]!.cells[1]!.lines).toContain('kind refund, amount -40');
});

test('the table shows the first half of a torn transfer in the complete one, too', () => {
  const stateWith = (fields: Record<string, string>): EndState => ({
    told: ['success'],
    verdict: 'open',
    faults: [],
    effects: [{ place: 'db/wallet', noun: 'row', change: 'changed', count: 1, fields }],
  });
  const { rows } = gridOf([stateWith({ from: '-1', to: '+1' }), stateWith({ from: '-1' })]);
  expect(rows.flatMap(({ cells }) => cells[1]!.lines)).toEqual(['from -1, to +1', 'from -1']);
});

test('a double credit is a repeated effect in a table without a primary key, too', () => {
  const credit = (amount: number): Change[] => [
    { store: 'postgres', place: 'db/wallet', before: { balance: 5 } },
    { store: 'postgres', place: 'db/wallet', after: { balance: 5 + amount } },
  ];
  const verdictOf = (amount: number) => judge(credit(amount), { usual: () => credit(10) }).verdict;
  expect([10, 20].map(verdictOf)).toEqual(['complete', 'repeated']);
});

test('tables with one name in several schemas are told apart', () => {
  const record = (schema: string, id: number): Change => ({
    ...row('record', id, { state: 'open' }),
    schema,
  });
  const usual = (id: number) => [record('shop', id), record('billing', id), record('shipping', id)];
  const { verdict, identity } = judge([record('shop', 1), record('billing', 1), record('billing', 2)], {
    usual,
  });
  expect(verdict).toBe('repeated');
  expect(identity!.details!.join()).toMatch(/db\/billing\.record.*db\/shipping\.record/);
});

test('a fault at a commit names the tables of its transaction', () => {
  const accesses = [
    access('w db/audit', 1),
    access('t db/orders', 2),
    access('t db/outbox', 3),
    access('c', 99_000),
  ];
  const steps = accesses.map((each, at) => stepOf(each, { caller: 'api', callee: 'db', step: `${at}` }));
  const [fault] = faultsFor(steps.slice(-1), steps, { allowed: () => ['kill'], machines: {} });
  expect(fault!.commits).toEqual(['orders', 'outbox']);
  expect(stepFaultText(fault!)).toContain('outbox');
});

test('a headline fits on two lines, however much is missing', () => {
  const work = workOf(
    [...'abcdefgh'].map((letter) => row(letter.repeat(40), 1, {})),
    { ok: true },
  );
  const usual = lensFor(work, {}).stateOf(work);
  const ending = {
    usual,
    state: { ...usual, effects: [] },
    route: { name: 'POST /' },
    telling: [],
    recurring: [],
  };
  const headline = headlineOf({ ...ending, verdict: 'lost' }, [], '20m');
  expect(headline.length).toBeLessThan(220);
  expect(headline).toMatch(/db\/a+ .*20m$/);
});

test('a long headline keeps its fault and the first place at which the work went wrong', () => {
  const long = (name: string) => row(`${name}_of_the_service_for_online_orders`, 1, {});
  const work = workOf([long('payments'), long('bonuses')], { ok: true });
  const usual = lensFor(work, {}).stateOf(work);
  const route = { name: 'POST /api/v1/orders/payments' };
  const headline = headlineOf(
    { usual, state: { ...usual, effects: [] }, route, telling: [], recurring: [], verdict: 'lost' },
    [
      {
        by: 'caller-crash',
        when: 'after',
        caller: 'payments-service',
        callee: 'db',
        step: 'x'.repeat(48),
        nth: 1,
      },
    ],
    '20m',
  );
  expect(headline).toMatch(/payments-service crashes .* db\/payments_\w+ lacks/);
});

test('the name of a repeated effect leads with it, and compares each row with itself', () => {
  const taken = (id: number, units: number) => ({
    ...row('stock', id, { units: 9 - units }),
    before: { id, units: 9 },
  });
  const usual = (id: number) => [order(id, 'paid'), taken(2, 2), taken(1, 1)];
  expect(judge([order(1, 'pending'), taken(2, 4), taken(1, 2)], { usual }).name).toMatch(
    /orders: db\/stock has units down by 2; db\/orders .*; db\/stock has units down by 4$/,
  );
});

test("a fault at a library's step names the user's line or else the queue, and is tried after the application's", () => {
  const jobs = key('q:mail:wait', '');
  const lens = lensFor(workOf([], {}), { polls: [stepOn(jobs, 'poll', 'package')] });
  const adding = stepOn(jobs, 'EVAL add');
  Object.assign(adding.access!.remote!, {
    callers: () => [{ file: 'src/mail.ts', line: 7, called: '/shop/node_modules/queues' }],
  });
  const steps = [adding, stepOn(jobs, 'EVAL take', 'package'), stepOn(charge(1, 1), 'INSERT', 'user')];
  for (const { access } of steps) access!.committedUs = 0;
  const machines = { db: { kind: 'service' } } as never;
  const faults = faultsFor(steps, steps, {
    allowed: () => ['kill'],
    machines,
    labelOf: (step) => lens.labelOf(step),
  });
  const crashes = likeliestFirst(faults, { machines }).filter(
    ({ by, when }) => by === 'caller-crash' && when === 'after',
  );
  expect(crashes.map(stepFaultText).join()).toMatch(/INSERT.*,.* queues call at mail.ts:7,.* of q:mail:\*$/);
});

test('the change of a number is a number in JSON, and reads as a change in the table', () => {
  const work = workOf([stock(8, 0)], {});
  const state = endStateOf(lensFor(work, {}).stateOf(work), 'complete', []);
  expect(state.effects[0]!.fields.units).toBe('-1');
  expect(gridOf([state]).rows[0]!.cells[1]!.lines).toEqual(['id 1, units down by 1']);
});

test('a headline says by how much a number usually changes', () => {
  const work = workOf([stock(8, 0)], {});
  const lens = lensFor(work, {});
  const [usual, state] = [lens.stateOf(work), lens.stateOf(workOf([stock(7, 0)], {}))];
  const route = { name: 'POST /orders' };
  expect(
    headlineOf(
      { usual, state, route, telling: state.effects, recurring: [], verdict: 'repeated' },
      [],
      '20m',
    ),
  ).toMatch(/units down by 2 instead of 1$/);
});

test('crashes are tried before all other faults, even those between services', () => {
  const machines = { db: { kind: 'service' }, bank: { kind: 'mock' } } as unknown as Machines;
  const fault = (by: StepFault['by'], callee: string) =>
    ({ by, when: 'after', caller: 'api', callee, step: 'a step', nth: 1 }) as const;
  const faults = [fault('delay', 'bank'), fault('callee-crash', 'db'), fault('caller-crash', 'db')];
  expect(likeliestFirst(faults, { machines })).toEqual(faults.toReversed());
});

test('a number only counts attempts in a row that the work has created', () => {
  const countersIn = (usual: Change, raised: Change) => {
    const lens = lensFor(workOf([usual], {}), {});
    const [before, now] = [usual, raised].map((change) => lens.stateOf(workOf([change], {})));
    return withUsualCounters(now!, before!, () => 5).counters;
  };
  const job = (tries: number, status = 'done') => row('jobs', 1, { status, tries });
  expect(countersIn(job(1), job(2))).toEqual(['jobs.tries']);
  expect(countersIn(job(1), job(2, 'failed'))).toEqual([]);
  expect(countersIn(stock(10, 0), stock(11, 0))).toEqual([]);
});
