/** Invariants about reservations that expire: Try-Confirm/Cancel. */

import { commitContract } from '../../protocols/contracts/index.ts';
import { accountsView } from '../../protocols/transactions/bank/accounts.ts';
import { getOrCreate } from '../../sim/check/collections.ts';
import {
  atTheEnd,
  defineInvariant,
  type FinalInvariant,
  failed,
  hasAny,
  inconclusive,
  passed,
  select,
  sumConserved,
  type Violation,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { fromFacts, ofType } from '../contracts/reading.ts';
import { madeFor } from '../general/made-for.ts';
import { onceQuiet } from '../general/once-quiet.ts';
import { committedInPart, committer, moneyGained, turnsOfCommitters } from './selectors.ts';

const cancelledForGood = defineInvariant(
  'cancelled-for-good',
  'No participant reserves anything for a transaction that it has cancelled.',
  turnsOfCommitters.state,
  () => {
    /** By machine, since its last restart: a crash may lose a cancellation, and the reservation then expires. */
    const cancelledAt = new Map<string, { incarnation: number; transactions: Set<string> }>();
    return ({ host, incarnation, state: { facts, exposed } }) => {
      const inDoubt = committer(exposed)?.inDoubt ?? [];
      let cancelled = cancelledAt.get(host);
      if (cancelled?.incarnation !== incarnation) {
        cancelled = { incarnation, transactions: new Set() };
        cancelledAt.set(host, cancelled);
      }
      const { transactions } = cancelled;
      for (const { transaction, decision } of ofType(facts, 'decided')) {
        if (decision === 'abort') transactions.add(transaction);
      }
      const again = inDoubt.find((transaction) => transactions.has(transaction));
      if (again === undefined) return undefined;
      const message = `${host} holds a reservation for transaction ${JSON.stringify(again)}, which it has cancelled`;
      return { message, about: { hosts: [host], ids: [again] } };
    };
  },
  ({ exposed }) => committer(exposed)?.inDoubt !== undefined,
);

interface Parts {
  participants: readonly string[];
  readonly committed: Set<string>;
  isReported: boolean;
}

const whole: FinalInvariant = atTheEnd(
  'transactions-whole',
  'By the end of the run, every transaction is committed at all of its participants, at none, or reported as committed in part.',
  turnsOfCommitters.state,
  () => {
    const transactions = new Map<string, Parts>();
    const partsOf = (transaction: string) =>
      getOrCreate(transactions, transaction, () => ({
        participants: [],
        committed: new Set<string>(),
        isReported: false,
      }));

    return {
      observe({ host, state: { facts, exposed } }) {
        for (const { transaction, participants } of ofType(facts, 'begun'))
          partsOf(transaction).participants = participants;
        for (const transaction of committedInPart(exposed) ?? []) partsOf(transaction).isReported = true;
        for (const { transaction, decision } of ofType(facts, 'decided'))
          if (decision === 'commit' && committer(exposed)?.role === 'participant')
            partsOf(transaction).committed.add(host);
      },
      judge(lastUs) {
        const violations: Violation[] = [];
        let committed = 0;
        for (const [transaction, { participants, committed: done, isReported }] of transactions) {
          committed += done.size;
          const missing = participants.filter((participant) => !done.has(participant));
          if (done.size === 0 || missing.length === 0 || isReported) continue;
          const message =
            `transaction ${JSON.stringify(transaction)} is committed at ${[...done].join(', ')} and not at ` +
            `${missing.join(', ')}, and this is not reported`;
          const about = { hosts: missing, ids: [transaction] };
          violations.push({ check: 'transactions-whole', message, about, atUs: lastUs });
        }
        if (violations.length > 0) return failed(...violations);
        return committed > 0 ? passed : inconclusive('no transaction was committed');
      },
    };
  },
);

const nothingReserved = sumConserved(
  'nothing-reserved',
  'By the end of the run, every reservation has been confirmed or released, once.',
  'reserved money',
  0,
  select(accountsView.of, ({ reserved }) => reserved),
);

const balanced = sumConserved(
  'confirmed-once',
  'By the end of the run, no money has appeared or disappeared, unless a transaction is reported as committed in part.',
  'money gained',
  0,
  moneyGained,
);

/** Each participant of a transaction confirms its part once, however often it is asked to. */
const confirmedOnce: FinalInvariant = {
  ...balanced,
  start() {
    const sum = balanced.start();
    let isReported = false;
    return {
      observe(observation) {
        isReported ||= hasAny(committedInPart(observation.state));
        sum.observe(observation);
      },
      judge: () => (isReported ? passed : sum.judge()),
    };
  },
};

/** `fromFacts` names the facts that a check needs to be reported, and `madeFor` the protocols whose state it can read. */
export const reservationChecks: readonly Check[] = [
  ...madeFor(
    ['transactions/tcc', 'transactions/order-tcc'],
    fromFacts(cancelledForGood, turnsOfCommitters, [commitContract.facts.decided]),
    onceQuiet(fromFacts(whole, turnsOfCommitters, [commitContract.facts.decided])),
  ),
  ...madeFor(['transactions/tcc'], onceQuiet(nothingReserved), onceQuiet(confirmedOnce)),
];
