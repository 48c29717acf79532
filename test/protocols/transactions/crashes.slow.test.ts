/**
 * Executes transactions again and again with a crash at every possible point. Each must be executed completely or not
 * at all.
 */
import { describe, expect, test } from 'vitest';
import { defaultsOf, type OptionTable } from '../../../protocols/options.ts';
import type { AccountsView } from '../../../protocols/transactions/bank/accounts.ts';
import { twoPhaseCommitWith } from '../../../protocols/transactions/bank/index.ts';
import { sagaWith } from '../../../protocols/transactions/booking/index.ts';
import type { ServiceView } from '../../../protocols/transactions/booking/items.ts';
import type { Rules as CommitRules } from '../../../protocols/transactions/commitment/rules.ts';
import type { CommitmentView } from '../../../protocols/transactions/commitment/view.ts';
import { order, shop, threePhaseCommit, tryConfirmCancel } from '../../../protocols/transactions/main.ts';
import type { HoldingsView } from '../../../protocols/transactions/order/holdings.ts';
import { admits, inventory } from '../../../protocols/transactions/order/services.ts';
import { paperRules as sagaRules } from '../../../protocols/transactions/saga/rules.ts';
import { service } from '../../../protocols/transactions/saga/service.ts';
import { commitChecks } from '../../../scenarios/contracts/commit.ts';
import { sagaChecks } from '../../../scenarios/contracts/saga.ts';
import { commitmentChecks } from '../../../scenarios/transactions/commit-invariants.ts';
import { orderChecks } from '../../../scenarios/transactions/order-invariants.ts';
import { reservationChecks } from '../../../scenarios/transactions/reservation-invariants.ts';
import { shopChecks } from '../../../scenarios/transactions/shop-invariants.ts';
import type { Check } from '../../../sim/engine/index.ts';
import { type LooseHost, seconds } from '../../engine/world/fixture.ts';
import { type Crash, type Ending, endingOf, serversOf, storages, type Transaction } from '../lab.ts';

const isLong = process.env.SKERRY_LONG === '1';

/** Rewrites the logs after nearly every record. */
const compacting = { outcomesKept: 1, compactionRecords: 1 };

const allCommitChecks = [...commitChecks, ...commitmentChecks];
/** Sagas guarantee no isolation. */
const atomicityChecks = orderChecks.filter(({ name }) => name !== 'order-isolation');

const optionsOf = <T extends OptionTable>(table: T, given: object) => ({ ...defaultsOf(table), ...given });

const transfer = (rules: Partial<CommitRules> = {}, logs: object = {}): Transaction =>
  transferBy(twoPhaseCommitWith(rules), logs);

function transferBy(
  protocol: ReturnType<typeof twoPhaseCommitWith>,
  logs: object = {},
  checks: readonly Check[] = allCommitChecks,
): Transaction {
  const options = optionsOf(protocol.options, {
    accounts: 1,
    openingBalance: 10,
    voteTimeout: 100,
    retryInterval: 100,
    inquiryTimeout: 150,
    attemptTimeout: 200,
    requestTimeout: 4000,
    ...logs,
  });
  const servers = serversOf(protocol, options, { participant: 2 });
  return {
    servers,
    execute: (host) => protocol.clients.bank(host, Object.keys(servers), options).transfer('p1/1', 'p2/1', 4),
    checks,
  };
}

const reserving = (logs: object = {}) =>
  transferBy(tryConfirmCancel, { reservationTtl: 1000, ...logs }, [
    ...reservationChecks,
    ...allCommitChecks.filter(({ name }) => name !== 'atomic-commitment'),
  ]);

const timeouts = { stepTimeout: 60, attempts: 2, attemptTimeout: 300, requestTimeout: 5000 };

function booking(rules: Parameters<typeof sagaWith>[0] = {}, logs: object = {}): Transaction {
  const protocol = sagaWith(rules);
  const options = optionsOf(protocol.options, { items: 5, ...timeouts, ...logs });
  const servers = serversOf(protocol, options, { service: 3 });
  return {
    servers,
    execute: (host) =>
      protocol.clients.bookings(host, Object.keys(servers), options).book([
        ['s1', 1],
        ['s2', 2],
        ['s3', 3],
      ]),
    checks: sagaChecks,
  };
}

const orderOptions = optionsOf(order.options, { ...timeouts, compensationAttempts: 20 });

const placed = { customer: 1, number: 7, product: 2, quantity: 3 };

function placing(replaced: Transaction['servers'] = {}): Transaction {
  const servers = { ...serversOf(order, orderOptions), ...replaced };
  return {
    servers,
    execute: (host) => order.clients.shop(host as never, Object.keys(servers), orderOptions).place(placed),
    checks: [...atomicityChecks, ...sagaChecks.filter(({ name }) => name === 'saga-order')],
  };
}

/** Whether each server has done its part. */
const parts = {
  transfer: ({ states }: Ending) =>
    ['p1', 'p2'].map((id) => Math.abs((states[id] as AccountsView).gained) === 4),
  booking: ({ states }: Ending) => ['s1', 's2', 's3'].map((id) => (states[id] as ServiceView).given === 1),
  order: ({ states }: Ending) =>
    ['inventory1', 'payments1', 'desk1', 'messenger1'].map(
      (id) => (states[id] as HoldingsView).held.size === 1,
    ),
};

/** What happens to the disk: each fate in turn; a long run tries all of them every time. */
const fatesAt = (count: number) => (isLong ? storages : [storages[count % storages.length]!]);

const allDone = new Set([true]);
const noneDone = new Set([false]);

describe.each([
  ['two-phase commit', transfer(), parts.transfer],
  ['two-phase commit with compacted logs', transfer({}, compacting), parts.transfer],
  ['three-phase commit', transferBy(threePhaseCommit), parts.transfer],
  ['three-phase commit with compacted logs', transferBy(threePhaseCommit, compacting), parts.transfer],
  ['Try-Confirm/Cancel', reserving(), parts.transfer],
  ['Try-Confirm/Cancel with compacted logs', reserving(compacting), parts.transfer],
  ['a saga', booking(), parts.booking],
  ['a saga with compacted logs', booking({}, compacting), parts.booking],
  ['an order', placing(), parts.order],
] as const)('%s', (name, transaction, partsOf) => {
  const servers = Object.keys(transaction.servers);

  /** Executes the transaction with a crash, and checks that it is atomic. */
  async function crashed(crash: Crash): Promise<Ending> {
    const ending = await endingOf(transaction, crash);
    const { result, violations } = ending;
    const where = JSON.stringify(crash);
    expect(violations, where).toEqual([]);
    // Servers restart long before the client gives up.
    expect(result, where).not.toBe('unknown');
    const done = new Set(partsOf(ending));
    if (result === undefined) expect([allDone, noneDone], where).toContainEqual(done);
    else expect(done, where).toEqual(result === 'done' ? allDone : noneDone);
    return ending;
  }

  test('is executed completely without a crash', async () => {
    const { result, violations, events, states, ...ending } = await endingOf(transaction);
    expect({ result, violations }).toEqual({ result: 'done', violations: [] });
    expect(new Set(partsOf({ result, violations, events, states, ...ending }))).toEqual(allDone);
    expect(events.length).toBeGreaterThan(20);
    const isCompacted = Object.values(states).some((state) => (state as CommitmentView).log?.rewritten);
    expect(isCompacted).toBe(name.endsWith('compacted logs'));
  });

  test('is atomic if any host crashes after any event', async () => {
    const { events } = await endingOf(transaction);
    const results = new Set<Ending['result']>();
    for (const [eventAt, event] of events.entries()) {
      for (const [hostAt, host] of [...servers, 'c1'].entries()) {
        for (const storage of fatesAt(eventAt + hostAt)) {
          const ending = await crashed({ host, after: { event }, storage });
          expect(ending.crashed).toBe(true);
          if (host !== 'c1') results.add(ending.result);
        }
      }
    }
    expect(results).toEqual(new Set(['done', 'refused']));
  });

  test.each(servers)('is atomic if %s crashes after any of its effects', async (host) => {
    const results = new Set<Ending['result']>();
    let effects = 0;
    for (let isOver = false; !isOver; effects++) {
      for (const storage of fatesAt(effects)) {
        const ending = await crashed({ host, after: { effects }, storage });
        results.add(ending.result);
        isOver = !ending.crashed;
      }
    }
    expect(effects).toBeGreaterThan(3);
    expect(results).toContain('done');
  });
});

test('an order in a complete shop is atomic if any host crashes after any event', async () => {
  const options = optionsOf(shop.options, { ...timeouts, compensationAttempts: 20 });
  const servers = serversOf(shop, options, { log: 3 });
  const transaction: Transaction = {
    servers,
    execute: (host) => shop.clients.shop(host, Object.keys(servers), options).place(placed),
    checks: [...atomicityChecks, ...shopChecks, ...sagaChecks.filter(({ name }) => name === 'saga-order')],
  };
  const { events } = await endingOf(transaction);
  const results = new Set<Ending['result']>();
  for (let at = 0; at < events.length; at += isLong ? 1 : 60) {
    for (const [hostAt, host] of [...Object.keys(servers), 'c1'].entries()) {
      const storage = storages[(at + hostAt) % storages.length]!;
      const crash = { host, after: { event: events[at]! }, storage };
      const ending = await endingOf(transaction, crash);
      const { result, violations } = ending;
      expect(violations, JSON.stringify(crash)).toEqual([]);
      const done = new Set(parts.order(ending));
      if (result === undefined) expect([allDone, noneDone]).toContainEqual(done);
      else expect(done, JSON.stringify(crash)).toEqual(result === 'done' ? allDone : noneDone);
      results.add(result);
    }
  }
  expect(results).toContain('done');
});

test.each(['s1', 's2', 's3'])(
  'a saga is compensated if its orchestrator crashes and %s is down afterwards',
  async (thenDown) => {
    const transaction = booking();
    const results = new Set<Ending['result']>();
    for (let effects = 0, isOver = false; !isOver; effects++) {
      const crash = { host: 'o1', after: { effects }, storage: 'lose-all', thenDown } as const;
      const ending = await endingOf(transaction, crash);
      expect(ending.violations).toEqual([]);
      expect(new Set(parts.booking(ending))).toEqual(ending.result === 'done' ? allDone : noneDone);
      results.add(ending.result);
      isOver = !ending.crashed;
    }
    expect(results).toEqual(new Set(['done', 'refused']));
  },
);

/** Does not wait until the log is durable. */
const unforced = async (journal: { sync(): Promise<void> }) => void journal.sync();
/** Executes a step as often as it is requested. */
const repeating = (host: LooseHost) =>
  service(host as never, inventory(orderOptions, { admits }), orderOptions, {
    ...sagaRules,
    onAction: () => 'act',
  });

test.each([
  [
    'a coordinator that does not force its decision',
    transfer({ forceCommit: unforced }),
    't1',
    'atomic-commitment',
  ],
  [
    'a participant that does not force its vote',
    transfer({ forcePrepared: unforced }),
    'p1',
    'votes-recalled',
  ],
  [
    'an orchestrator that acts before its log is durable',
    booking({ forceBegin: unforced }),
    'o1',
    'sagas-end',
  ],
  ['a service that repeats steps', placing({ inventory1: repeating }), 'o1', 'stock-and-money-conserved'],
] as const)('%s is caught by a crash after some effect', async (_, transaction, host, check) => {
  for (let effects = 0; ; effects++) {
    const { violations, crashed } = await endingOf(transaction, {
      host,
      after: { effects },
      storage: 'lose-all',
    });
    expect(crashed, 'no crash led to a violation').toBe(true);
    if (violations.length === 0) continue;
    expect(violations[0]!.check).toBe(check);
    return;
  }
});

describe('two-phase commit, when the coordinator crashes', () => {
  /** The endings after each of its effects. */
  async function endingsOf(rules: Partial<CommitRules>, crash: Omit<Crash, 'host' | 'after'>) {
    const endings: Ending[] = [];
    for (let effects = 0; ; effects++) {
      const ending = await endingOf(transfer(rules), { ...crash, host: 't1', after: { effects } });
      if (!ending.crashed) return endings;
      endings.push(ending);
    }
  }

  test('R* §3.2 presumed abort: it aborts before its decision is logged, and commits afterwards', async () => {
    const endings = await endingsOf({}, { storage: 'lose-all' });
    const results = endings.map(({ result }) => result);
    const firstDone = results.indexOf('done');
    expect(firstDone).toBeGreaterThan(0);
    expect(new Set(results.slice(firstDone))).toEqual(new Set(['done']));
  });

  test('BHG §7.4 participants in doubt block less often with cooperative termination', async () => {
    const isBlocked = ({ violations }: Ending) => violations.some(({ check }) => check === 'in-doubt');
    const down = { storage: 'keep', downUs: 5 * seconds } as const;
    const cooperative = (await endingsOf({}, down)).filter(isBlocked);
    const alone = (await endingsOf({ whomToAsk: ({ coordinator }) => [coordinator] }, down)).filter(
      isBlocked,
    );
    expect(cooperative.length).toBeGreaterThan(0);
    expect(cooperative.length).toBeLessThan(alone.length);
  });
});
